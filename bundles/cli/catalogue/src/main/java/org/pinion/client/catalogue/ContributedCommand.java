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
package org.pinion.client.catalogue;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.client.ApiException;
import org.pinion.client.ClusterClient;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;

/**
 * A command that a bundle of a peer declares with one of its endpoints. It holds no object of that bundle. Any thread.
 *
 * @param form its words, its positional arguments and how the response is shown
 * @param summary one line
 * @param method the HTTP method of the endpoint
 * @param path the path of the endpoint, with variables in braces
 * @param parameters the parameters of the endpoint; those that are not positional arguments are options
 */
public record ContributedCommand(
        EndpointCommand form, String summary, String method, String path, List<Parameter> parameters) {
    private static final int MAX_COMMANDS = 1000;

    /** Checking a declaration and wrapping its help take quadratic time, which no timeout of the request covers. */
    private static final int MAX_DECLARATION_BYTES = 64 << 10;

    /**
     * Checks the declaration, which may come from another machine.
     *
     * @throws IllegalArgumentException if the method or path is malformed, or an argument is not a parameter
     */
    public ContributedCommand {
        parameters = List.copyOf(parameters);
        if (!method.matches("[A-Z]+") || !path.matches("/[\\w./{}-]*")) {
            throw new IllegalArgumentException("command " + form.words() + " has a malformed method or path");
        }
        if (!parameters.stream().map(Parameter::name).toList().containsAll(form.arguments())) {
            throw new IllegalArgumentException("command " + form.words() + " has an argument that is not a parameter");
        }
    }

    /** The command of an endpoint in this process, if it declares one. */
    public static Optional<ContributedCommand> of(Endpoint endpoint) {
        return endpoint.command()
                .map(form -> new ContributedCommand(
                        form, endpoint.summary(), endpoint.method(), endpoint.path(), endpoint.parameters()));
    }

    /**
     * Requests the commands of a peer with {@code GET /commands}, and blocks. Declarations that this version cannot run are
     * left out, and so are those that {@link #isShadowed}.
     *
     * @return at most 1,000; empty for a peer without that route, such as one of IPFS Cluster
     * @throws ApiException if the request fails, its response is not JSON, or a declaration exceeds 64 KiB
     */
    public static List<ContributedCommand> fetch(ClusterClient client) {
        try {
            return read(client.request("GET", "/commands"));
        } catch (IOException e) {
            throw JsonRows.unusable("/commands", e);
        } catch (ApiException e) {
            if (e.code() != 404 && e.code() != 405) {
                throw e;
            }
            return List.of();
        }
    }

    /** Reads an array or a sequence of declarations under the rules of {@link #fetch}, and closes the stream. */
    public static List<ContributedCommand> read(InputStream json) throws IOException {
        List<ContributedCommand> all = new ArrayList<>();
        try (JsonRows rows = new JsonRows(json, true, MAX_DECLARATION_BYTES, () -> {})) {
            for (int read = 0; read < MAX_COMMANDS && rows.next(); read++) {
                parse(rows.row()).filter(command -> !command.isShadowed()).ifPresent(all::add);
            }
        }
        return all;
    }

    private static Optional<ContributedCommand> parse(Object json) {
        try {
            List<EndpointCommand.Column> columns = JsonRows.items(json, "columns").stream()
                    .map(column ->
                            new EndpointCommand.Column(JsonRows.text(column, "title"), JsonRows.text(column, "field")))
                    .toList();
            EndpointCommand form = new EndpointCommand(
                    JsonRows.text(json, "words"),
                    texts(json, "arguments"),
                    columns,
                    JsonRows.text(json, "template"),
                    JsonRows.text(json, "description"),
                    JsonRows.items(json, "examples").stream()
                            .map(example -> new EndpointCommand.Example(
                                    JsonRows.text(example, "line"), JsonRows.text(example, "remark")))
                            .toList(),
                    texts(json, "aliases"));
            for (Object column : JsonRows.items(json, "terminal_columns")) {
                form = form.terminalColumn(JsonRows.text(column, "title"), JsonRows.text(column, "field"));
            }
            return Optional.of(new ContributedCommand(
                    form,
                    JsonRows.text(json, "summary"),
                    JsonRows.text(json, "method"),
                    JsonRows.text(json, "path"),
                    JsonRows.items(json, "parameters").stream()
                            .map(ContributedCommand::parameter)
                            .toList()));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static Parameter parameter(Object json) {
        ApiSchema value = new ApiSchema(
                "",
                Map.of(
                        "type", JsonRows.text(json, "type"),
                        "format", JsonRows.text(json, "format"),
                        "default", JsonRows.text(json, "default"),
                        "enum", texts(json, "choices")));
        Parameter.Location location = switch (JsonRows.text(json, "in")) {
            case "path" -> Parameter.Location.PATH;
            case "query" -> Parameter.Location.QUERY;
            default -> throw new IllegalArgumentException("a command sends only path and query parameters");
        };
        return new Parameter(
                JsonRows.text(json, "name"),
                location,
                JsonRows.text(json, "repeated").equals("true") ? ApiSchema.arrayOf(value) : value,
                JsonRows.text(json, "description"),
                JsonRows.text(json, "required").equals("true"));
    }

    private static List<String> texts(Object json, String field) {
        return JsonRows.items(json, field).stream().map(JsonRows::text).toList();
    }

    /** Whether the {@link Catalogue} takes these words. A command may join a built-in group, but replaces nothing. */
    public boolean isShadowed() {
        String words = form.words();
        String first = words.split(" ", 2)[0];
        if (Catalogue.group(first) == null) {
            return Catalogue.topLevel().contains(first);
        }
        return words.equals(first)
                || Catalogue.beginningWith(first).stream()
                        .anyMatch(command -> command.spellings().contains(words));
    }

    /** The runnable command, with its help and completion. Its texts contain no control characters. */
    public Command<CommandRun> toCommand() {
        return new EndpointAction(this).command();
    }
}
