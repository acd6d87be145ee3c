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
package org.pinion.cluster.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;

/**
 * Reports peer ids that two processes use at once. Such processes cannot connect to each other, but both connect to the
 * other members, which ask on each connection which process responds. A restart or a change of address raises no alarm,
 * because the old connection does not respond. {@link #check} and the fields belong to the lane.
 */
final class DuplicateIdentities implements ProblemSource {
    /** A process can change its addresses between two responses, so one finding is not enough. */
    private static final int FINDINGS_NEEDED = 2;

    private static final int PEERS_PER_ROUND = 8;
    private static final int CONNECTIONS_PER_PEER = 8;

    private final Lane lane;
    private final Part<Host> host;
    private final LastingProblem problem;
    private final String instance = UUID.randomUUID().toString();
    private final Map<PeerId, Check> checks = new TreeMap<>();
    private @Nullable Host served;
    private long rounds;
    private volatile List<Problem> problems = List.of();

    /** What is known of a peer that has several connections. */
    private static final class Check {
        private List<Connection> connections = List.of();
        /** Connections that all lead to one process; they need not be asked again. */
        private Set<Connection> cleared = Set.of();

        private boolean running;
        private long lastRound;
        private int findings;
        private String sources = "";
    }

    DuplicateIdentities(LocalPeer peer, Lane lane) {
        this.lane = lane;
        host = peer.host();
        problem = new LastingProblem(ProblemCodes.IDENTITY_DUPLICATED, Duration.ZERO, peer.executors());
    }

    /** Starts the checks that are due. */
    void check() {
        Host host = this.host.now();
        if (host != null && !host.equals(served)) {
            served = host;
            host.handle(ProcessFingerprint.PROTOCOL, stream -> ProcessFingerprint.answer(stream, instance));
        }
        Map<PeerId, List<Connection>> several = host == null ? Map.of() : withSeveralConnections(host);
        if (several.isEmpty() && checks.isEmpty()) {
            return;
        }
        checks.keySet().retainAll(several.keySet());
        several.forEach(
                (peer, connections) -> checks.computeIfAbsent(peer, key -> new Check()).connections = connections);
        rounds++;
        checks.values().stream()
                .filter(check -> !check.running && !check.cleared.containsAll(check.connections))
                .sorted(Comparator.comparingLong(check -> check.lastRound))
                .limit(PEERS_PER_ROUND)
                .forEach(this::start);
        report();
    }

    private static Map<PeerId, List<Connection>> withSeveralConnections(Host host) {
        Map<PeerId, List<Connection>> byPeer = new HashMap<>();
        for (Connection connection : host.connections()) {
            List<Connection> ofPeer = byPeer.computeIfAbsent(connection.remotePeer(), peer -> new ArrayList<>());
            if (connection.isOpen() && !connection.limited() && ofPeer.size() < CONNECTIONS_PER_PEER) {
                ofPeer.add(connection);
            }
        }
        byPeer.entrySet()
                .removeIf(peer -> peer.getValue().size() < 2
                        || !host.peerstore().protocols(peer.getKey()).contains(Versions.RPC_PROTOCOL));
        return byPeer;
    }

    private void start(Check check) {
        check.running = true;
        check.lastRound = rounds;
        List<Connection> asked = check.connections;
        Map<Connection, ProcessFingerprint> answers = new ConcurrentHashMap<>();
        CompletableFuture.allOf(asked.stream()
                        .map(connection ->
                                ProcessFingerprint.of(connection).thenAccept(answer -> answers.put(connection, answer)))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> lane.executeAlways(() -> evaluate(check, asked, answers)));
    }

    private void evaluate(Check check, List<Connection> asked, Map<Connection, ProcessFingerprint> answers) {
        check.running = false;
        List<Connection> distinct = new ArrayList<>();
        List<ProcessFingerprint> processes = new ArrayList<>();
        for (Connection connection : asked) {
            ProcessFingerprint answer = answers.get(connection);
            if (answer != null && processes.stream().allMatch(answer::differsFrom)) {
                processes.add(answer);
                distinct.add(connection);
            }
        }
        if (distinct.size() > 1) {
            check.cleared = Set.of();
            check.findings = Math.min(check.findings + 1, FINDINGS_NEEDED);
            check.sources =
                    distinct.get(0).remoteAddress() + " and " + distinct.get(1).remoteAddress();
        } else {
            check.findings = 0;
            // Without the instance id only the addresses are left to compare, and two containers can have the same
            // ones.
            boolean comparable = answers.values().stream()
                            .map(ProcessFingerprint::instance)
                            .distinct()
                            .count()
                    == 1;
            check.cleared = comparable ? Set.copyOf(answers.keySet()) : Set.of();
        }
        report();
    }

    private void report() {
        List<String> found = checks.entrySet().stream()
                .filter(check -> check.getValue().findings == FINDINGS_NEEDED)
                .map(check -> "two processes use the peer id " + check.getKey() + ", connected from "
                        + check.getValue().sources)
                .toList();
        String more = found.size() > 1 ? " (and " + (found.size() - 1) + " more ids are duplicated)" : "";
        problems = problem.look(
                found.isEmpty()
                        ? null
                        : found.get(0) + more
                                + "; they count as one peer and each misses pins. Stop the one that was copied, and"
                                + " run ipfs-cluster-service init in a new folder there to give it its own identity.json");
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    /** Stops serving the protocol; to be called once the lane is closed. */
    void close() {
        Host host = served;
        if (host != null) {
            host.unhandle(ProcessFingerprint.PROTOCOL);
        }
    }
}
