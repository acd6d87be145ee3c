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

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.TrustTables;

/** The joins and removals of a {@link RandomRun}. Deaths and restarts are among its faults. */
final class RandomMembership {
    private static final int MAX_PEERS = 4;

    private final SimulatedCluster cluster;
    private final Consumer<String> log;
    private final Map<CompletableFuture<?>, SimulatedProcess> removals = new LinkedHashMap<>();
    private SimulatedPeer leaving;

    RandomMembership(SimulatedCluster cluster, Consumer<String> log) {
        this.cluster = cluster;
        this.log = log;
    }

    /** Adds a peer or removes one. All removals of a run are of the same peer, which may be dead or get the command itself. */
    void change(SimulatedPeer at) {
        Random random = cluster.loop.random;
        if (cluster.peers.size() < MAX_PEERS && random.nextBoolean()) {
            SimulatedPeer added = cluster.addPeer();
            log.accept(added + " joins");
            added.start();
            return;
        }
        if (leaving == null) {
            leaving = cluster.peer(random.nextInt(cluster.peers.size()));
        }
        log.accept(at + ": peers rm " + leaving);
        removals.put(at.process().call(() -> at.operator().removePeer(leaving.id.toString())), at.process());
    }

    /** After the faults: checks that an acknowledged removal holds on all other peers, and brings the peer back with its copies. */
    void readmit() {
        if (leaving == null) {
            return;
        }
        cluster.runUntil(
                Duration.ofMinutes(15),
                () -> removals.entrySet().stream()
                        .allMatch(removal ->
                                removal.getKey().isDone() || !removal.getValue().isAlive()));
        cluster.run(Duration.ofSeconds(5));
        List<SimulatedPeer> others =
                cluster.peers.stream().filter(peer -> peer != leaving).toList();
        if (removals.keySet().stream().anyMatch(removal -> removal.isDone() && !removal.isCompletedExceptionally())) {
            others.forEach(peer -> assertThat(peer.get(PeerNames.class).members())
                    .as("the members at %s", peer)
                    .doesNotContain(leaving.id));
        }
        log.accept(leaving + " is readmitted");
        SimulatedCluster.await(others.get(0).get(Membership.class).addPeer(leaving.id));
        new TrustTables(others.get(0).process().parts).liftRemovals(leaving.id);
    }

    void checkHealed() {
        List<PeerId> all = cluster.peers.stream().map(peer -> peer.id).toList();
        cluster.peers.forEach(peer -> assertThat(peer.get(PeerNames.class).members())
                .as("the members at %s", peer)
                .hasSameElementsAs(all));
    }
}
