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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.pinion.client.Bandwidth;
import org.pinion.client.ClusterTroubles;
import org.pinion.client.GraphDot;
import org.pinion.client.Readiness;
import org.pinion.client.TableRows;
import org.pinion.client.TextRenderer;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.RepoGc;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.health.ClusterProblem;

/** Metrics, alerts, connections, garbage collection. */
final class HealthCommands {
    private HealthCommands() {}

    static List<Command<CommandRun>> all() {
        return List.of(
                new Command<>(
                        "health graph",
                        List.of(),
                        "Draw the connections between peers (DOT)",
                        """
                        Asks all peers for their connections, and those of their IPFS nodes, and prints a graph in the DOT \
                        language, whatever the encoding.
                        """,
                        List.of(
                                Example.outside("{} | dot -Tsvg > cluster.svg", "connections, in the DOT language"),
                                Example.of("{} --file /tmp/cluster.dot", "connections, as a file in the DOT language")),
                        List.of(
                                Option.text("", "write to this file", "file", "f"),
                                Option.flag("also IPFS nodes outside of the cluster", "all-ipfs-peers")),
                        HealthCommands::graph),
                new Command<>(
                        "health metrics",
                        List.of(Argument.perhaps("name", Source.METRIC)),
                        "List the latest metrics of a name, or all names",
                        """
                        The metrics that the contacted peer holds of all peers, as long as they are valid. Usual names are ping, \
                        freespace, reposize, pinqueue, numpin and tag:<name>; which there are depends on the informers.
                        """,
                        List.of(Example.of("{} freespace", "names of metrics, or the metrics of a name")),
                        List.of(),
                        HealthCommands::metrics),
                new Command<>(
                        "health alerts",
                        List.of(),
                        "List the latest alerts",
                        """
                        An alert is made when a metric of a peer has expired, as when that peer is away. The contacted peer \
                        remembers about a thousand; the newest come first.
                        """,
                        List.of(Example.of("{}", "metrics that ran out, problems of peers")),
                        List.of(),
                        HealthCommands::alerts),
                new Command<>(
                        "health bandwidth",
                        List.of(),
                        "Show what went over the cluster's network, by protocol",
                        "Since the contacted peer started: bytes in both directions, and the rate of late.",
                        List.of(Example.of("{}", "traffic by protocol")),
                        List.of(),
                        HealthCommands::bandwidth),
                new Command<>(
                        "health components",
                        List.of(),
                        "Show whether the peer is ready, and what it lacks",
                        "For Pinion peers only. It is no failure when the peer is not ready.",
                        List.of(Example.of("{}", "whether the peer is ready, and what it lacks")),
                        List.of(),
                        HealthCommands::components),
                new Command<>(
                        "health cluster",
                        List.of(),
                        "List what is wrong with any peer of the cluster",
                        """
                        For Pinion peers only. Each problem has a code that stays the same, the peer that it is at, since when, \
                        and what to do; all codes are in docs/operating.md. It is no failure when there are problems.
                        """,
                        List.of(Example.of("{}", "what is wrong with any peer, and what to do")),
                        List.of(Option.flag("also list what is over, the latest first", "past")),
                        HealthCommands::cluster),
                new Command<>(
                        "health raft",
                        List.of(),
                        "Show who leads, and how far every member is",
                        """
                        For Pinion peers under raft. Each member's last entry, the last one that is in its pin set, how many \
                        it lacks of what was agreed on, and up to where its log may be cut off.
                        """,
                        List.of(Example.of("{}", "who leads under raft, and how far every member is")),
                        List.of(),
                        HealthCommands::raft),
                new Command<>(
                        "ipfs gc",
                        List.of(),
                        "Collect garbage on the IPFS nodes",
                        """
                        Removes blocks that no pin needs from the IPFS nodes of all peers, or of the contacted one, and prints \
                        what was removed.
                        """,
                        List.of(Example.of("{} --local", "garbage collection on the IPFS nodes")),
                        List.of(Option.flag("on the contacted peer only", "local")),
                        HealthCommands::collect));
    }

    private static void graph(CommandRun call) throws IOException {
        String dot = GraphDot.of(call.peers().graph(), call.flag("all-ipfs-peers"));
        String file = call.option("file");
        if (file.isEmpty()) {
            // the document has no line break at its end; a prompt behind it should stand by itself
            call.print(dot + (call.output().isTerminal() ? "\n" : ""));
        } else {
            Files.writeString(Path.of(file), dot);
        }
    }

    private static void metrics(CommandRun call) {
        String name = call.argument(0);
        if (name.isEmpty()) {
            List<String> names = call.health().metricNames();
            call.print(call.encoding().isJson() ? call.json().strings(names) : TextRenderer.lines(names));
            return;
        }
        List<Metric> metrics = call.health().metrics(name);
        if (call.encoding().isJson()) {
            call.print(call.json().metrics(metrics));
            return;
        }
        Instant now = call.now();
        metrics.forEach(metric -> call.print(TextRenderer.metric(metric, now)));
    }

    private static void alerts(CommandRun call) {
        List<Alert> alerts = call.health().alerts();
        if (call.encoding().isJson()) {
            call.print(call.json().alerts(alerts));
            return;
        }
        Instant now = call.now();
        alerts.forEach(alert -> call.print(TextRenderer.alert(alert, now)));
    }

    private static void bandwidth(CommandRun call) {
        SortedMap<String, Bandwidth> all = call.health().bandwidth();
        call.print(call.encoding().isJson() ? call.json().bandwidth(all) : TextRenderer.bandwidth(all));
    }

    private static void components(CommandRun call) {
        Readiness readiness = call.health().readiness();
        call.print(call.encoding().isJson() ? call.json().readiness(readiness) : TextRenderer.readiness(readiness));
    }

    private static void cluster(CommandRun call) {
        ClusterTroubles troubles = call.health().troubles();
        boolean past = call.flag("past");
        if (call.encoding().isJson()) {
            call.print(call.json().troubles(troubles, past));
            return;
        }
        List<ClusterProblem> shown = new ArrayList<>(troubles.problems());
        if (past) {
            shown.addAll(troubles.past());
        }
        if (call.encoding() == Encoding.TEXT) {
            Instant now = call.now();
            call.print(troubles.problems().isEmpty() ? "no problems\n" : "");
            shown.forEach(problem -> call.print(TextRenderer.problem(problem, now)));
            return;
        }
        call.table(TableRows.PROBLEMS, TableRows.problems(shown));
    }

    private static void raft(CommandRun call) {
        QuorumState state = call.health().quorum();
        if (call.encoding().isJson()) {
            call.print(call.json().quorum(state));
            return;
        }
        if (call.encoding() == Encoding.TEXT) {
            PeerId leader = state.leader();
            call.print("term " + state.term() + ", " + (leader == null ? "no leader" : "leader " + leader) + "\n");
        }
        call.table(TableRows.QUORUM, TableRows.quorum(state));
    }

    private static void collect(CommandRun call) {
        List<RepoGc> results = call.health().collectGarbage(call.flag("local"));
        call.print(call.encoding().isJson() ? call.json().collected(results) : TextRenderer.collected(results));
    }
}
