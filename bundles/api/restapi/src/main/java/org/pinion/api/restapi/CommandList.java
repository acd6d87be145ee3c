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

import static org.pinion.spi.endpoint.ApiSchema.arrayOf;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.pinion.json.document.Documents;
import org.pinion.json.model.commands.CommandDescription;
import org.pinion.json.model.commands.CommandDescription.CommandColumn;
import org.pinion.json.model.commands.CommandDescription.CommandExample;
import org.pinion.json.model.commands.CommandDescription.CommandParameter;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.EndpointRegistry;

/** Publishes the commands that endpoints declare, because {@code ipfs-cluster-ctl} runs in another process. */
public final class CommandList {
    private CommandList() {}

    static List<Declaration<EndpointRegistry>> declarations() {
        return List.of(Endpoint.get("Commands", "/commands", "Lists the commands that bundles add to ctl and the shell")
                .tag(Tags.PINION)
                .permission(Permission.READ)
                .callerScoped()
                .response(() -> Payload.json(
                        arrayOf(Documents.schema(CommandDescription.class).named("Command"))))
                .jsonOf((registry, call) -> list(registry.endpoints())));
    }

    /** The command of an endpoint that has one, as its item of {@code GET /commands} on one line. */
    public static String json(Endpoint endpoint) {
        return new String(Documents.toJson(describe(endpoint)), StandardCharsets.UTF_8);
    }

    private static List<CommandDescription> list(List<Endpoint> endpoints) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.command().isPresent())
                .map(CommandList::describe)
                .toList();
    }

    private static CommandDescription describe(Endpoint endpoint) {
        EndpointCommand command = endpoint.command().orElseThrow();
        Payload response = endpoint.response();
        return new CommandDescription(
                command.words(),
                endpoint.summary(),
                endpoint.method(),
                endpoint.path(),
                response.isNone() ? "none" : response.isLines() ? "lines" : "json",
                command.arguments(),
                endpoint.parameters().stream().map(CommandList::describe).toList(),
                columns(command, false),
                columns(command, true),
                command.template(),
                command.description(),
                command.examples().stream()
                        .map(example -> new CommandExample(example.line(), example.remark()))
                        .toList(),
                command.aliases());
    }

    private static CommandParameter describe(Parameter parameter) {
        ApiSchema schema = CheckedCall.itemSchema(parameter);
        return new CommandParameter(
                parameter.name(),
                parameter.location().name().toLowerCase(Locale.ROOT),
                schema.type().isEmpty() ? "string" : schema.type(),
                schema.keywords().getOrDefault("format", "").toString(),
                parameter.schema().type().equals("array"),
                parameter.required(),
                schema.keywords().getOrDefault("default", "").toString(),
                schema.keywords().get("enum") instanceof List<?> choices
                        ? choices.stream().map(String::valueOf).toList()
                        : List.of(),
                parameter.description());
    }

    private static List<CommandColumn> columns(EndpointCommand command, boolean terminalOnly) {
        return command.columns().stream()
                .filter(column -> column.terminalOnly() == terminalOnly)
                .map(column -> new CommandColumn(column.title(), column.field()))
                .toList();
    }
}
