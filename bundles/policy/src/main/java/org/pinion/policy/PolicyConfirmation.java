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
package org.pinion.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.policy.PolicyChange;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;
import org.pinion.toolkit.table.TableRows;

/** Asks the members whether a change is in force there, and answers that question. Any thread; blocks. */
final class PolicyConfirmation {
    private static final Query<Request, Response> QUERY =
            new Query<>("policy.confirm", Request.class, Response.class, Duration.ofSeconds(10));
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_POLLS = 30;

    private final TableRows<PolicyRow> table;
    private final PolicySync sync;
    private final Queries queries;
    private final Part<PeerNames> peers;

    /** The names that changed, and the rows of those that were not removed. */
    record Request(Set<String> names, Map<String, PolicyRow> rows) {}

    /** Why the change is not in force; empty if it is. */
    record Response(String obstacle) {}

    PolicyConfirmation(Parts parts, TableRows<PolicyRow> table, PolicySync sync) {
        this.table = table;
        this.sync = sync;
        queries = new Queries(parts);
        peers = parts.of(PeerNames.class);
    }

    void start() {
        queries.answer(QUERY, (caller, request) -> new Response(awaitInForce(request)));
    }

    private String awaitInForce(Request request) {
        int polls = 0;
        while (!request.names.stream()
                .allMatch(name -> Objects.equals(table.get(name).orElse(null), request.rows.get(name)))) {
            if (++polls > MAX_POLLS || !Waits.pause(POLL, new CompletableFuture<>())) {
                return "it has not received the change yet, or has a later one";
            }
        }
        sync.catchUp();
        // The release of the privacy marks follows the row.
        while (request.names.contains(ClusterPolicy.PRIVATE_ROW)
                && sync.deviations().containsKey(ClusterPolicy.PRIVATE_ROW)
                && ++polls <= MAX_POLLS
                && Waits.pause(POLL, new CompletableFuture<>())) {
            sync.catchUp();
        }
        return request.names.stream()
                .sorted()
                .map(sync.deviations()::get)
                .filter(Objects::nonNull)
                .collect(Collectors.joining(". "));
    }

    PolicyChange confirm(PolicyWriter.Written change) {
        PeerNames names = peers.get();
        List<PeerId> members = new ArrayList<>(names.members());
        names.live().stream().filter(member -> !member.writes()).forEach(follower -> members.remove(follower.peer()));
        List<String> warnings = new ArrayList<>();
        members.stream()
                .filter(peer -> !names.isAlive(peer))
                .forEach(peer ->
                        warnings.add(names.name(peer) + ": it is offline, and gets the change when it returns"));
        for (PeerOutcome<Response> outcome : queries.askAll(
                members.stream().filter(names::isAlive).toList(),
                QUERY,
                new Request(change.entries().keySet(), change.rows()))) {
            String obstacle = switch (outcome.kind()) {
                case ANSWERED -> outcome.orThrow().obstacle();
                case UNSUPPORTED ->
                    "it keeps its own settings, because it runs IPFS Cluster, or no bundle org.pinion.policy";
                case UNREACHABLE, FAILED -> "it has not confirmed the change: " + outcome.error();
            };
            if (!obstacle.isEmpty()) {
                warnings.add(names.name(outcome.peer()) + ": " + obstacle);
            }
        }
        int applied = members.size() - warnings.size();
        if (change.entries().containsKey(ClusterPolicy.PRIVATE_ROW)
                && !change.rows().containsKey(ClusterPolicy.PRIVATE_ROW)) {
            warnings.add(
                    "a private cluster stays private; only \"config set cluster.private false\" publishes its content");
        }
        if (change.entries().containsKey(ClusterPolicy.OIDC_ROW)) {
            warnings.add(
                    "the APIs require authentication, also after access.oidc is unset; if you are locked out, create a token in \"ipfs-cluster-service shell\"");
        }
        return new PolicyChange(change.lines(), applied, members.size(), warnings);
    }
}
