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
package org.pinion.cli.shell;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.pinion.client.TableRows;
import org.pinion.client.TextRenderer;
import org.pinion.client.catalogue.Catalogue;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.Source;
import org.pinion.client.command.Option;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.consensus.internal.ConsensusSwap;

/** What the peer is made of, and how it is set. */
final class ConfigCommands {
    static final String POLICY_SET = "config set";

    private static final List<String> COLUMNS = List.of("type", "implementation", "state", "since", "bundle", "reason");

    private ConfigCommands() {}

    static List<Command<ShellCall>> all() {
        return List.of(
                new Command<>(
                        "components",
                        List.of(Argument.perhaps("type", Source.TYPE)),
                        "Shows which implementation of each component type is there",
                        """
                        Every implementation that is installed or asked for, ours and others', since when it is in its state, \
                        and why one is not active.
                        """,
                        List.of(
                                Example.of(
                                        "{} pintracker",
                                        "every implementation of each component type, its state, since when, and why one is not active")),
                        List.of(),
                        ConfigCommands::components),
                new Command<>(
                        "swap",
                        List.of(
                                Argument.one("type", Source.TYPE),
                                Argument.one("implementation", Source.IMPLEMENTATION)),
                        "Puts another implementation in the place of a component",
                        """
                        For types of which one is wanted: pintracker, monitor, allocator, ipfsconnector. The present one's \
                        configuration goes, the other one's comes, from its section in service.json or with its defaults. \
                        Requests that come meanwhile wait. service.json stays as it is until cluster:config-save. \
                        The consensus can be swapped too. That is saved at once, and needs --cluster unless this peer is the only member.
                        """,
                        List.of(Example.of("{} pintracker map", "another implementation in the place of a component")),
                        List.of(Option.flag(
                                "swap on all members, one at a time, as cluster:peers-swap does", "cluster")),
                        ConfigCommands::swap),
                new Command<>(
                        "config-show",
                        List.of(Argument.perhaps("section", Source.CONFIG_SECTION)),
                        "Shows the configuration as it is now",
                        """
                        As service.json would hold it, with what was changed since; one section or everything. Secrets are \
                        shown as "***".
                        """,
                        List.of(Example.of("{} informer.disk", "the configuration as it is now, secrets as `***`")),
                        List.of(),
                        call -> call.print(call.service(LiveConfig.class)
                                        .show(call.argument(0))
                                        .stripTrailing() + "\n")),
                new Command<>(
                        "config-set",
                        List.of(Argument.one("key", Source.CONFIG_KEY), Argument.any("value", Source.CONFIG_KEY)),
                        "Changes a setting, or adds or removes a section, in the running peer",
                        """
                        The value is validated against the schema of its bundle, as in service.json. If it is invalid, or the \
                        component fails with it, the change is refused and the old value stays. A JSON object as the value of a \
                        section adds the section, and null removes it. The output says whether the change is in effect, restarted \
                        a component, or needs a restart of the peer. service.json is unchanged until cluster:config-save.
                        """,
                        List.of(
                                Example.of("{} informer.disk.metric_ttl 15s", "changes one key in the running peer"),
                                Example.of(
                                        "{} api.restapi.cors_allowed_origins '[\"https://example.org\"]'",
                                        "sets a list, written as in service.json"),
                                Example.of("{} informer.numpin '{\"metric_ttl\":\"1m\"}'", "adds a section"),
                                Example.of(
                                        "{} --cluster maintenance.trash.retention 48h",
                                        "changes the policy of all peers")),
                        List.of(
                                Option.flag(
                                        "change the cluster policy, which all present and future peers follow",
                                        "cluster"),
                                Source.PEER.completing(Option.texts(
                                        "change and save it on this member, or on all, as ipfs-cluster-ctl does",
                                        "peer"))),
                        ConfigCommands::set),
                new Command<>(
                        "config-save",
                        List.of(),
                        "Writes the configuration as it is now to service.json",
                        "Keys that nobody knows are kept, and the old file stays beside it as a copy.",
                        List.of(Example.of("{}", "writes what runs to service.json")),
                        List.of(),
                        ConfigCommands::save),
                new Command<>(
                        "config-reload",
                        List.of(),
                        "Reads service.json again and applies what differs",
                        """
                        As SIGUSR1 does. The file is checked whole: with any fault nothing changes. Unsaved changes are kept, \
                        and the reload is refused if the file changes one of their keys to something else. Prints what was \
                        changed and what was kept, one line each.
                        """,
                        List.of(Example.of("{}", "reads service.json again and applies what differs")),
                        List.of(Option.flag("discard the changes that were not saved", "discard")),
                        ConfigCommands::reload));
    }

    private static void swap(ShellCall call) throws IOException {
        LiveConfig config = call.service(LiveConfig.class);
        String type = call.argument(0);
        String implementation = call.argument(1);
        if (call.flag("cluster")) {
            call.client()
                    .plugins()
                    .swap(
                            type.replace("_", ""),
                            implementation,
                            false,
                            line -> call.print(TextRenderer.lines(List.of(line.message()))));
            return;
        }
        call.print(ConfigAudit.recorded(
                        call,
                        "Swap",
                        type + "=" + implementation,
                        () -> type.equals("consensus")
                                ? swapConsensus(call, implementation)
                                : config.swap(type, implementation))
                + "\n");
    }

    private static String swapConsensus(ShellCall call, String target) {
        List<String> lines = new ArrayList<>();
        call.service(ConsensusSwap.class)
                .begin(target, ConsensusSwap.Mode.LONE_PEER)
                .forEach(progress -> lines.add(progress.message()));
        return lines.get(lines.size() - 1);
    }

    private static void save(ShellCall call) throws IOException {
        call.print(ConfigAudit.recorded(call, "ConfigSave", "", call.service(LiveConfig.class)::save) + "\n");
    }

    private static void reload(ShellCall call) throws IOException {
        call.print(TextRenderer.lines(
                call.flag("discard")
                        ? ConfigAudit.recorded(call, "ConfigReset", "", call.service(LiveConfig.class)::reset)
                        : ConfigAudit.recorded(call, "ConfigReload", "", call.service(LiveConfig.class)::reload)));
    }

    private static void set(ShellCall call) throws IOException {
        if (call.arguments().size() < 2) {
            throw ShellFailure.usage("cluster:config-set needs a key and a value; see cluster:config-set --help");
        }
        if (call.flag("cluster") || !call.options("peer").isEmpty()) {
            Catalogue.beginningWith("config").stream()
                    .filter(command -> command.path().equals(POLICY_SET))
                    .findFirst()
                    .orElseThrow()
                    .action()
                    .run(call);
            return;
        }
        String value =
                String.join(" ", call.arguments().subList(1, call.arguments().size()));
        LiveConfig config = call.service(LiveConfig.class);
        String key = call.argument(0);
        call.print(ConfigAudit.recorded(
                        call, "ConfigSet", ConfigAudit.setting(call, key, value), () -> config.set(key, value))
                + "\n");
    }

    private static void components(ShellCall call) {
        List<List<String>> rows = new ArrayList<>();
        for (Components.Row row : call.service(Components.class).list()) {
            if (call.argument(0).isEmpty() || call.argument(0).equals(row.type())) {
                String bundle = row.bundleId() < 0 ? row.bundle() : "[" + row.bundleId() + "] " + row.bundle();
                rows.add(List.of(
                        row.type(),
                        row.implementation(),
                        row.state().name().toLowerCase(Locale.ROOT),
                        row.since().equals(Instant.EPOCH) ? "-" : TableRows.time(row.since()),
                        bundle.isEmpty() ? "-" : bundle,
                        row.reason()));
            }
        }
        if (rows.isEmpty()) {
            throw ShellFailure.failed("no component of type \"" + call.argument(0) + "\"");
        }
        call.table(COLUMNS, rows);
    }
}
