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
package org.pinion.itests.simulator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.consensus.crdt.records.SimulatedRecordLog;

/** The records of a CRDT cluster. Each peer reads the change logs of the connected peers with which it has mutual trust. */
final class RecordExchange extends Replication {
    /** The log of each peer's latest process. */
    private final Map<SimulatedPeer, SimulatedRecordLog> logs = new HashMap<>();

    RecordExchange(SimulatedCluster cluster) {
        super(cluster);
    }

    void opened(SimulatedPeer peer, SimulatedRecordLog log) {
        logs.put(peer, log);
    }

    @Override
    boolean isDelivered() {
        List<SimulatedPeer> writers =
                cluster.members().stream().filter(peer -> !peer.follower).toList();
        return logs.keySet().containsAll(writers)
                && writers.stream()
                        .noneMatch(peer -> writers.stream().anyMatch(other -> other != peer && isBehind(peer, other)));
    }

    @Override
    boolean canReceive(SimulatedPeer peer) {
        return nextSource(peer).isPresent();
    }

    @Override
    void receive(SimulatedPeer peer) {
        SimulatedPeer source = nextSource(peer).orElseThrow();
        logs.get(peer).mergePage(source.id, logs.get(source));
    }

    void greet(SimulatedPeer peer) {
        asked(peer)
                .filter(source -> serves(source, peer))
                .forEach(source -> logs.get(peer).greet(source.id, logs.get(source)));
    }

    /** Whether a peer has read the whole log of another. */
    boolean isCaughtUp(SimulatedPeer peer) {
        return !isHeld(peer) && asked(peer).anyMatch(source -> serves(source, peer) && !isBehind(peer, source));
    }

    /** Whether some peers refuse this one, and none serves it. */
    boolean isRefused(SimulatedPeer peer) {
        return asked(peer).noneMatch(source -> serves(source, peer))
                && asked(peer).anyMatch(source -> source.process().hasJoined());
    }

    private Optional<SimulatedPeer> nextSource(SimulatedPeer peer) {
        return asked(peer)
                .filter(source -> isBehind(peer, source) && serves(source, peer))
                .findFirst();
    }

    private Stream<SimulatedPeer> asked(SimulatedPeer peer) {
        return cluster.peers.stream()
                .filter(other -> other != peer
                        && !peer.follower
                        && !other.follower
                        && cluster.connected(peer, other)
                        && peer.process().consensus.isTrusted(other.id));
    }

    private static boolean serves(SimulatedPeer source, SimulatedPeer reader) {
        return source.process().hasJoined() && source.process().consensus.isTrusted(reader.id);
    }

    private boolean isBehind(SimulatedPeer peer, SimulatedPeer source) {
        return logs.get(peer).isBehind(source.id, logs.get(source));
    }
}
