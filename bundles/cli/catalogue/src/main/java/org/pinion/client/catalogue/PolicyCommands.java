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
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pinion.client.ApiException;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.spi.records.ClusterRecords;

/** The commands for the cluster policy. The peer cannot contribute them, because a value is sent in the body. */
final class PolicyCommands {
    private static final String PATH = "/config/policy";
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final Set<Integer> NO_ROUTE = Set.of(404, 405);

    private PolicyCommands() {}

    static List<Command<CommandRun>> all() {
        Argument key = Argument.one("key", Source.CONFIG_KEY);
        return List.of(
                new Command<>(
                        "config get",
                        List.of(Argument.perhaps("key", Source.CONFIG_KEY)),
                        "Shows the cluster-wide settings and where their values come from",
                        "Lists the settings that the cluster policy can set, or one key or section, as they are on the contacted peer. Secrets are hidden.",
                        List.of(Example.of(
                                "{} maintenance.repair", "shows the values of a section with their sources")),
                        List.of(),
                        PolicyCommands::get),
                new Command<>(
                        "config set",
                        List.of(key, Argument.one("value", Source.CONFIG_KEY)),
                        "Changes a setting on all present and future peers",
                        """
                        Validates the value and stores it in the cluster policy, which overrides service.json. Keys that depend \
                        on each other are set together, with a JSON object as the value of their section. The value - is read \
                        from standard input, which keeps a secret off the command line.
                        """,
                        List.of(Example.of(
                                "{} maintenance.trash.retention 48h", "changes a setting for the whole cluster")),
                        List.of(),
                        PolicyCommands::set),
                new Command<>(
                        "config unset",
                        List.of(key),
                        "Takes a setting out of the cluster policy",
                        "Each peer uses the value in its own service.json again. Keys that depend on each other are unset together.",
                        List.of(Example.of("{} maintenance.trash.retention", "lets each peer use its own value again")),
                        List.of(),
                        call -> report(call, request(call, "DELETE", "/" + key(call), ""))));
    }

    private static void get(CommandRun call) {
        Object response = request(call, "GET", call.arguments().isEmpty() ? "" : "?key=" + key(call), "");
        if (!call.encoding().isJson() && response instanceof List<?> settings) {
            List<String> columns = List.of("key", "value", "source");
            call.table(
                    columns,
                    settings.stream()
                            .map(setting -> columns.stream()
                                    .map(field -> RowPrinter.line(JsonRows.text(setting, field)))
                                    .toList())
                            .toList());
        } else {
            call.print(JsonRows.json(response, true) + "\n");
        }
    }

    private static void set(CommandRun call) throws IOException {
        if (call.arguments().size() != 2) {
            throw call.wrong(
                    "parsing arguments", "config set needs a key and one value; put quotes around a value with spaces");
        }
        String value = call.argument(1);
        if (value.equals("-")) {
            InputStream input = call.surroundings().input();
            byte[] bytes = input == null ? new byte[0] : input.readNBytes(ClusterRecords.MAX_VALUE_BYTES + 1);
            if (bytes.length == 0 || bytes.length > ClusterRecords.MAX_VALUE_BYTES) {
                throw call.wrong(
                        "reading the value",
                        "standard input must have 1 to " + ClusterRecords.MAX_VALUE_BYTES + " bytes");
            }
            value = new String(bytes, StandardCharsets.UTF_8);
        }
        report(call, request(call, "POST", "/" + key(call), JsonRows.json(Map.of("value", value), false)));
    }

    /** A malformed key is neither sent nor quoted, because it may be a secret in the wrong place. */
    private static String key(CommandRun call) {
        if (!call.argument(0).matches("\\w[\\w.-]*")) {
            throw call.wrong(
                    "parsing arguments", "name a key such as maintenance.trash.retention; \"config get\" lists them");
        }
        return call.argument(0);
    }

    private static void report(CommandRun call, Object change) {
        if (call.encoding().isJson()) {
            call.print(JsonRows.json(change, true) + "\n");
            return;
        }
        List<?> lines = JsonRows.items(change, "changes");
        lines.forEach(line -> call.print(RowPrinter.line(JsonRows.text(line)) + "\n"));
        if (!lines.isEmpty()) {
            call.print(RowPrinter.line("in force on " + JsonRows.text(change, "applied") + " of "
                            + JsonRows.text(change, "members") + " members")
                    + "\n");
        }
        call.output().flush();
        JsonRows.items(change, "warnings")
                .forEach(warning ->
                        call.surroundings().progress().println("warning: " + RowPrinter.line(JsonRows.text(warning))));
    }

    private static Object request(CommandRun call, String method, String rest, String body) {
        if (!(call instanceof ClientRun run)) {
            throw call.failed("", "the policy can be managed only through the REST API");
        }
        try (JsonRows rows = new JsonRows(
                body.isEmpty()
                        ? run.client().request(method, PATH + rest)
                        : run.client().request(method, PATH + rest, body.getBytes(StandardCharsets.UTF_8)),
                false,
                MAX_RESPONSE_BYTES,
                () -> {})) {
            if (!rows.next()) {
                throw new IOException("it is empty");
            }
            return rows.row();
        } catch (IOException e) {
            throw JsonRows.unusable(method + " " + PATH, e);
        } catch (ApiException e) {
            throw NO_ROUTE.contains(e.code()) && !e.isAbsentFeature()
                    ? call.failed(
                            "",
                            "this peer has no cluster policy: it runs IPFS Cluster, an earlier release, or no bundle org.pinion.policy")
                    : e;
        }
    }
}
