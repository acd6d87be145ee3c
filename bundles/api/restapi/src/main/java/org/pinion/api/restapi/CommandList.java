/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.api.restapi;

import static org.pinion.spi.endpoint.ApiSchema.BOOLEAN;
import static org.pinion.spi.endpoint.ApiSchema.OBJECT;
import static org.pinion.spi.endpoint.ApiSchema.STRING;
import static org.pinion.spi.endpoint.ApiSchema.arrayOf;
import static org.pinion.spi.endpoint.ApiSchema.choice;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointRegistry;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;

/** Publishes the commands that endpoints declare, because {@code ipfs-cluster-ctl} runs in another process. */
public final class CommandList {
    private static final ApiSchema PARAMETER = OBJECT.field("name", STRING)
            .field("in", choice("path", "query"))
            .field("type", STRING)
            .field("format", STRING)
            .field("repeated", BOOLEAN)
            .field("required", BOOLEAN)
            .field("default", STRING)
            .field("choices", arrayOf(STRING))
            .field("description", STRING)
            .named("CommandParameter");
    private static final ApiSchema COLUMNS =
            arrayOf(OBJECT.field("title", STRING).field("field", STRING));
    private static final ApiSchema COMMAND = OBJECT.field("words", STRING)
            .field("summary", STRING)
            .field("method", STRING)
            .field("path", STRING)
            .field("response", choice("json", "lines", "none"))
            .field("arguments", arrayOf(STRING))
            .field("parameters", arrayOf(PARAMETER))
            .field("columns", COLUMNS)
            .field("terminal_columns", COLUMNS)
            .field("template", STRING)
            .field("description", STRING)
            .field("examples", arrayOf(OBJECT.field("line", STRING).field("remark", STRING)))
            .field("aliases", arrayOf(STRING))
            .field("alias_of", STRING)
            .named("Command");

    private record Column(String title, String field) {}

    private CommandList() {}

    static List<Declaration<EndpointRegistry>> declarations() {
        return List.of(Endpoint.get("Commands", "/commands", "Lists the commands that bundles add to ctl and the shell")
                .tag(Tags.PINION)
                .permission(Permission.READ)
                .callerScoped()
                .response(Payload.json(arrayOf(COMMAND)))
                .jsonOf((registry, call) -> list(registry.endpoints())));
    }

    /** The command of an endpoint that has one, as its item of {@code GET /commands} on one line. */
    public static String json(Endpoint endpoint) {
        JsonBuffer out = new JsonBuffer(1024);
        JsonValues.write(out, describe(endpoint, endpoint.command().orElseThrow()));
        return StandardCharsets.UTF_8.decode(out.view()).toString();
    }

    /** Each alias is also an item of its own, because earlier releases of ctl do not read {@code aliases}. */
    private static List<Map<String, Object>> list(List<Endpoint> endpoints) {
        List<Map<String, Object>> items = new ArrayList<>();
        for (Endpoint endpoint : endpoints) {
            endpoint.command().ifPresent(command -> {
                Map<String, Object> item = describe(endpoint, command);
                items.add(item);
                for (String alias : command.aliases()) {
                    Map<String, Object> copy = new LinkedHashMap<>(item);
                    copy.putAll(Map.of("words", alias, "aliases", List.of(), "alias_of", command.words()));
                    items.add(copy);
                }
            });
        }
        return items;
    }

    private static Map<String, Object> describe(Endpoint endpoint, EndpointCommand command) {
        Payload response = endpoint.response();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("words", command.words());
        json.put("summary", endpoint.summary());
        json.put("method", endpoint.method());
        json.put("path", endpoint.path());
        json.put("response", response.isNone() ? "none" : response.isLines() ? "lines" : "json");
        json.put("arguments", command.arguments());
        json.put(
                "parameters",
                endpoint.parameters().stream().map(CommandList::describe).toList());
        json.put("columns", columns(command, false));
        json.put("terminal_columns", columns(command, true));
        json.put("template", command.template());
        json.put("description", command.description());
        json.put("examples", command.examples());
        json.put("aliases", command.aliases());
        json.put("alias_of", "");
        return json;
    }

    private static Map<String, Object> describe(Parameter parameter) {
        ApiSchema schema = CheckedCall.itemSchema(parameter);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", parameter.name());
        json.put("in", parameter.location());
        json.put("type", schema.type().isEmpty() ? "string" : schema.type());
        json.put("format", schema.keywords().getOrDefault("format", ""));
        json.put("repeated", parameter.schema().type().equals("array"));
        json.put("required", parameter.required());
        json.put("default", schema.keywords().getOrDefault("default", "").toString());
        json.put(
                "choices",
                schema.keywords().get("enum") instanceof List<?> choices
                        ? choices.stream().map(String::valueOf).toList()
                        : List.of());
        json.put("description", parameter.description());
        return json;
    }

    private static List<Column> columns(EndpointCommand command, boolean terminalOnly) {
        return command.columns().stream()
                .filter(column -> column.terminalOnly() == terminalOnly)
                .map(column -> new Column(column.title(), column.field()))
                .toList();
    }
}
