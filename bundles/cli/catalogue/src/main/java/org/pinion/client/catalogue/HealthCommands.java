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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.pinion.client.ApiException;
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
import org.pinion.json.ClusterResponses;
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
                        "Draws the connections between peers (DOT)",
                        """
                        Collects the connections of all peers and of their IPFS nodes, and prints them as a graph in \
                        the DOT language. The encoding has no effect.
                        """,
                        List.of(
                                Example.outside("{} | dot -Tsvg > cluster.svg", "draws the connections with Graphviz"),
                                Example.of("{} --output /tmp/cluster.dot", "writes the connections to a DOT file")),
                        List.of(
                                CommonOptions.OUTPUT,
                                Option.flag("include IPFS nodes outside the cluster", "all-ipfs-peers")),
                        HealthCommands::graph),
                new Command<>(
                        "health metrics",
                        List.of(Argument.perhaps("name", Source.METRIC)),
                        "Lists the latest metrics with a name, or all metric names",
                        """
                        Lists the unexpired metrics that the contacted peer has received from all peers. Common names \
                        are ping, freespace, reposize, pinqueue, numpin and tag:<name>; the configured informers \
                        decide which exist.
                        """,
                        List.of(Example.of("{} freespace", "lists the free space that each peer reports")),
                        List.of(),
                        HealthCommands::metrics),
                new Command<>(
                        "health alerts",
                        List.of(),
                        "Lists the latest alerts",
                        """
                        An alert is raised when a peer's metric expires, for example because that peer is unreachable. \
                        The contacted peer keeps about a thousand alerts and lists the newest first.
                        """,
                        List.of(Example.of("{}", "lists expired metrics and the problems of peers")),
                        List.of(),
                        HealthCommands::alerts),
                new Command<>(
                        "health bandwidth",
                        List.of(),
                        "Shows the traffic on the cluster network, by protocol",
                        "Shows the bytes received and sent since the contacted peer started, and the current rates.",
                        List.of(Example.of("{}", "shows the traffic by protocol")),
                        List.of(),
                        HealthCommands::bandwidth),
                new Command<>(
                        "health components",
                        List.of(),
                        "Shows whether the peer is ready, and what is missing",
                        "The command succeeds even if the peer is not ready. Pinion peers only.",
                        List.of(Example.of("{}", "shows whether the peer is ready, and what is missing")),
                        List.of(),
                        HealthCommands::components),
                new Command<>(
                        "health cluster",
                        List.of(),
                        "Lists the problems of all peers",
                        """
                        Each problem has a stable code, the affected peer, the time it began, and a next step. \
                        manual/reference/problems.html lists all codes. The command succeeds even if there are \
                        problems. Pinion peers only.
                        """,
                        List.of(Example.of("{}", "lists the problems of all peers, each with a next step")),
                        List.of(Option.flag("also list resolved problems, newest first", "all")),
                        HealthCommands::cluster),
                new Command<>(
                        "health raft",
                        List.of(),
                        "Shows the Raft leader and the replication progress of each member",
                        """
                        Shows each member's last log index, its applied index, the number of committed entries that it \
                        has not applied, and its snapshot index. Pinion peers under Raft only.
                        """,
                        List.of(Example.of("{}", "shows the Raft leader and each member's progress")),
                        List.of(),
                        HealthCommands::raft),
                new Command<>(
                        "ipfs gc",
                        List.of(),
                        "Runs garbage collection on the IPFS nodes",
                        """
                        Removes unpinned blocks from the IPFS nodes of all peers, or of the contacted peer with \
                        --local, and prints what was removed. The trash stays; "trash empty" gives it up. Standard error then shows the \
                        unpinned content that each peer has kept, as "ipfs kept" lists it. The command exits with 23 if a member is \
                        offline or could not collect.
                        """,
                        List.of(Example.of("{} --local", "runs garbage collection on the contacted peer's IPFS node")),
                        List.of(Option.flag("run on the contacted peer only", "local")),
                        HealthCommands::collect));
    }

    private static void graph(CommandRun call) throws IOException {
        String dot = GraphDot.of(call.client().graph(), call.flag("all-ipfs-peers"));
        String file = call.option("output");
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
            List<String> names = call.client().metricNames();
            call.print(call.encoding().isJson() ? call.json().of(names) : TextRenderer.lines(names));
            return;
        }
        List<Metric> metrics = call.client().metrics(name);
        if (call.encoding().isJson()) {
            call.print(call.json().of(metrics));
            return;
        }
        Instant now = call.now();
        metrics.forEach(metric -> call.print(TextRenderer.metric(metric, now)));
    }

    private static void alerts(CommandRun call) {
        List<Alert> alerts = call.client().alerts();
        if (call.encoding().isJson()) {
            call.print(call.json().of(alerts));
            return;
        }
        Instant now = call.now();
        alerts.forEach(alert -> call.print(TextRenderer.alert(alert, now)));
    }

    private static void bandwidth(CommandRun call) {
        SortedMap<String, Bandwidth> all = call.client().bandwidth();
        call.print(call.encoding().isJson() ? call.json().of(all) : TextRenderer.bandwidth(all));
    }

    private static void components(CommandRun call) {
        Readiness readiness = call.client().readiness();
        call.print(call.encoding().isJson() ? call.json().of(readiness) : TextRenderer.readiness(readiness));
    }

    private static void cluster(CommandRun call) {
        ClusterTroubles troubles = call.client().troubles();
        boolean past = call.flag("all");
        if (call.encoding().isJson()) {
            call.print(call.json().of(past ? troubles : Map.of("problems", troubles.problems())));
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
            quorumIfAny(call).ifPresent(state -> noteTolerance(call, state));
            return;
        }
        call.table(TableRows.PROBLEMS, TableRows.problems(shown));
    }

    /** Under CRDT there is none, and the problems already say why Raft does not respond. */
    private static Optional<QuorumState> quorumIfAny(CommandRun call) {
        try {
            return Optional.of(call.client().quorum());
        } catch (ApiException none) {
            return Optional.empty();
        }
    }

    private static void noteTolerance(CommandRun call, QuorumState state) {
        if (state.members().size() == 2) {
            call.print(QuorumState.TWO_MEMBERS + "\n");
        }
    }

    private static void raft(CommandRun call) {
        QuorumState state = call.client().quorum();
        if (call.encoding().isJson()) {
            call.print(call.json().of(state));
            return;
        }
        if (call.encoding() == Encoding.TEXT) {
            PeerId leader = state.leader();
            call.print("term " + state.term() + ", " + (leader == null ? "no leader" : "leader " + leader) + "\n");
            noteTolerance(call, state);
        }
        call.table(TableRows.QUORUM, TableRows.quorum(state));
    }

    private static void collect(CommandRun call) {
        List<RepoGc> results = call.client().collectGarbage(call.flag("local"));
        call.print(
                call.encoding().isJson()
                        ? call.json().of(ClusterResponses.GlobalRepoGc.of(results))
                        : TextRenderer.collected(results));
        Set<String> skipped = new TreeSet<>();
        results.stream()
                .filter(result -> !result.error().isEmpty()
                        || result.keys().stream().anyMatch(key -> !key.error().isEmpty()))
                .forEach(result ->
                        skipped.add(result.peername().isEmpty() ? String.valueOf(result.peer()) : result.peername()));
        skipped.addAll(KeptBytesNotes.print(call, call.flag("local"), results));
        if (!skipped.isEmpty()) {
            throw call.partial(
                    "the garbage of " + String.join(", ", skipped)
                            + " was not collected, so unpinned content may still be there; run this command again when that is fixed");
        }
    }
}
