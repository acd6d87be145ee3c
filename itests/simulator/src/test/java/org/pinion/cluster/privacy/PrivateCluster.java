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
package org.pinion.cluster.privacy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.pinion.config.live.SimulatedConfig;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.PinText;
import org.pinion.state.SimulatedImport;
import org.pinion.toolkit.internal.ClusterPrivacy;
import org.pinion.toolkit.internal.Members;

/** Simulated peers with the embedded node, and the content that was added while they were not public. */
final class PrivateCluster implements AutoCloseable {
    final SimulatedCluster cluster;

    /** Who may get each content until the next release. */
    private final Map<Cid, Privacy> restricted = new HashMap<>();

    private int contents;

    /** A backup: both files of {@code state export}. */
    record Export(String pins, String records) {}

    PrivateCluster(SimulatedCluster.Mode mode, long seed) {
        cluster = new SimulatedCluster(mode, seed);
        cluster.checksHealth = true;
    }

    SimulatedPeer start(boolean isPrivate, String swarmKey) throws IOException {
        SimulatedPeer peer = cluster.addPeer();
        SimulatedConfig.writeEmbedded(peer.folder(), isPrivate, swarmKey);
        peer.start();
        return peer;
    }

    static Privacy privacy(SimulatedPeer peer) {
        return peer.process().privacy();
    }

    static String refusal(SimulatedPeer observer, SimulatedPeer peer) {
        return observer.get(Members.class).snapshot().of(peer.id).contentRefusal();
    }

    /** Adds content that only the cluster has, for all peers. */
    Cid add(SimulatedPeer peer) {
        Cid cid = TrackerFakes.cid(++contents);
        cluster.content.withdrawn.add(cid);
        restricted.put(cid, privacy(peer));
        peer.node.copies.add(cid);
        peer.operator().pin(Pin.of(cid, PinOptions.builder().replication(-1, -1).build()));
        return cid;
    }

    Map<?, ?> set(SimulatedPeer peer, boolean isPrivate) {
        if (!isPrivate) {
            restricted.clear();
        }
        return (Map<?, ?>) peer.operator().call("SetPolicy", "key=cluster.private", "value=" + isPrivate);
    }

    Export export(SimulatedPeer peer) {
        Privacy privacy = peer.get(ClusterPrivacy.class).ofContent();
        return new Export(
                peer.operator().list().stream()
                        .map(pin -> peer.get(PinText.class).line(pin, privacy))
                        .collect(Collectors.joining()),
                SimulatedImport.export(peer));
    }

    static void restore(SimulatedPeer peer, Export export) throws IOException {
        if (!export.pins.isEmpty()) {
            SimulatedCluster.drain(peer.get(PinsetImport.class)
                    .start(
                            new ByteArrayInputStream(export.pins.getBytes(StandardCharsets.UTF_8)),
                            new PinsetImport.Wishes(false, false, false)));
        }
        SimulatedImport.restore(peer, export.records, false);
    }

    /** Lets time pass, and checks after every task that no running node would give restricted content to an outsider. */
    void runChecked(Duration time) {
        Instant end = cluster.in(time);
        cluster.runUntil(time.plusMinutes(1), () -> {
            for (SimulatedPeer peer : cluster.peers) {
                for (Cid cid : peer.isUp() ? peer.node.copies : Set.<Cid>of()) {
                    if (!privacy(peer).protects(restricted.getOrDefault(cid, Privacy.PUBLIC))) {
                        throw new AssertionError(
                                peer + " serves content " + TrackerFakes.number(cid) + " to outsiders");
                    }
                }
            }
            return !cluster.now().isBefore(end);
        });
    }

    @Override
    public void close() {
        cluster.close();
    }
}
