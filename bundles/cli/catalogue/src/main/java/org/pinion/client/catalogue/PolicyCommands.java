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
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.client.command.Option;
import org.pinion.spi.records.ClusterRecords;

/** The {@code config} commands that read and change settings. The peer cannot contribute them, because a value is sent in the body. */
final class PolicyCommands {
    private static final String PATH = "/config/policy";
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final Set<Integer> NO_ROUTE = Set.of(404, 405);
    private static final int BAD_REQUEST = 400;

    /** The policy refuses a key of single peers with this advice. */
    private static final String HAS_PEER_ROUTE = " --peer NAME\"";

    private static final Option PEER = Source.PEER.completing(
            Option.texts("a member by name or ID, or all; repeat it or use commas for several", "peer"));

    private PolicyCommands() {}

    static List<Command<CommandRun>> all() {
        Argument key = Argument.one("key", Source.CONFIG_KEY);
        return List.of(
                new Command<>(
                        "config get",
                        List.of(Argument.perhaps("key", Source.CONFIG_KEY)),
                        "Shows settings and where their values come from",
                        """
                        Lists the settings that the cluster policy can set, or one key or section, as they are on the contacted \
                        peer. With --peer it lists all settings of those peers. Secrets are hidden.
                        """,
                        List.of(
                                Example.of("{} maintenance.repair", "shows the values of a section with their sources"),
                                Example.of("{} --peer all informer.disk.metric_ttl", "compares a key on all members")),
                        List.of(PEER),
                        PolicyCommands::get),
                new Command<>(
                        "config set",
                        List.of(key, Argument.one("value", Source.CONFIG_KEY)),
                        "Changes a setting for the whole cluster, or on some peers",
                        """
                        A key of the cluster policy applies to all present and future members. Any other key needs --peer, unless \
                        the cluster has one member, and is saved in that peer's service.json. The output says whether the change is \
                        in force or needs a restart. Files, credentials and plugins of a peer are changed on its machine, with a \
                        command that the refusal prints. Keys that depend on each other are set together, with a JSON object as the \
                        value of their section. The value - is read from standard input, which keeps a secret off the command line.
                        """,
                        List.of(
                                Example.of(
                                        "{} maintenance.trash.retention 48h",
                                        "changes a setting for the whole cluster"),
                                Example.of(
                                        "{} --peer all informer.disk.metric_ttl 1m",
                                        "changes a setting of each member")),
                        List.of(PEER),
                        PolicyCommands::set),
                new Command<>(
                        "config unset",
                        List.of(key),
                        "Takes a setting out of the cluster policy, or resets it on some peers",
                        """
                        For a key of the cluster policy, each peer uses the value in its own service.json again, and keys that depend \
                        on each other are unset together. Any other key gets its default on the peers that --peer names, and a \
                        section is removed there.
                        """,
                        List.of(
                                Example.of("{} maintenance.trash.retention", "lets each peer use its own value again"),
                                Example.of(
                                        "{} --peer all informer.disk.metric_ttl",
                                        "returns each member to the default")),
                        List.of(PEER),
                        call -> change(call, null)));
    }

    private static void get(CommandRun call) {
        String key = call.arguments().isEmpty() ? "" : key(call);
        Optional<Object> ofPolicy = askPolicy(call, "GET", key.isEmpty() ? "" : "?key=" + key, "");
        if (ofPolicy.isEmpty()) {
            PeerSettingCommands.get(call, key);
            return;
        }
        Object response = ofPolicy.get();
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
        change(call, value);
    }

    /** Sets the key, or unsets it if the value is null. */
    private static void change(CommandRun call, @Nullable String value) {
        String key = key(call);
        Optional<Object> change = value == null
                ? askPolicy(call, "DELETE", "/" + key, "")
                : askPolicy(call, "POST", "/" + key, JsonRows.json(Map.of("value", value), false));
        if (change.isEmpty()) {
            PeerSettingCommands.change(call, key, value);
            return;
        }
        report(call, change.get());
        if (value != null && !call.encoding().isJson()) {
            call.note("This applies to the whole cluster, also to members that join later.");
        }
    }

    /** Empty if the command concerns single peers. Only the policy knows which keys are its own. */
    private static Optional<Object> askPolicy(CommandRun call, String method, String rest, String body) {
        if (call.options("peer").stream()
                .anyMatch(peer -> peer.replace(',', ' ').isBlank())) {
            throw call.wrong("parsing arguments", "--peer is empty; give a name, an ID or all");
        }
        if (!call.options("peer").isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(request(call, method, rest, body));
        } catch (ApiException e) {
            if (e.code() == BAD_REQUEST && String.valueOf(e.getMessage()).contains(HAS_PEER_ROUTE)) {
                return Optional.empty();
            }
            throw e;
        }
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
        try {
            InputStream response = body.isEmpty()
                    ? call.client().request(method, PATH + rest)
                    : call.client().request(method, PATH + rest, body.getBytes(StandardCharsets.UTF_8));
            return JsonRows.first(response, MAX_RESPONSE_BYTES).orElseThrow(() -> new IOException("it is empty"));
        } catch (IOException e) {
            throw JsonRows.unusable(method + " " + PATH, e);
        } catch (ApiException e) {
            throw NO_ROUTE.contains(e.code()) && !e.isAbsentFeature()
                    ? call.failed(
                            "", "this peer has no cluster policy: it runs IPFS Cluster, or no bundle org.pinion.policy")
                    : e;
        }
    }
}
