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

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.pinion.config.live.SimulatedConfig;
import org.pinion.config.policy.PolicyCache;
import org.pinion.itests.simulator.PeerImage;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.ClusterException;

/**
 * A cluster that has been public and is private now meets a seeded sequence of everything but the command that publishes. No node may then
 * serve what was added privately.
 */
final class RandomPrivacyRun {
    private static final int STEPS = 12;
    private static final int MAX_PEERS = 5;

    private final PrivateCluster peers;
    private final Random random;
    private final List<PrivateCluster.Export> exports = new ArrayList<>();
    private final List<PeerImage> images = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();

    private RandomPrivacyRun(PrivateCluster peers, long seed) {
        this.peers = peers;
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    static void run(long seed) throws IOException {
        try (PrivateCluster peers = new PrivateCluster(SimulatedCluster.Mode.values()[(int) (seed % 2)], seed)) {
            RandomPrivacyRun run = new RandomPrivacyRun(peers, seed);
            try {
                run.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + " after " + run.steps + ": " + e.getMessage(), e);
            }
        }
    }

    private void run() throws IOException {
        boolean beginsPrivate = random.nextBoolean();
        for (int i = 0; i < 3; i++) {
            peers.start(beginsPrivate, "");
        }
        peers.runChecked(Duration.ofSeconds(15));
        SimulatedPeer first = peers.cluster.peer(0);
        peers.set(first, false);
        peers.add(first);
        exports.add(peers.export(first));
        peers.cluster.peers.forEach(peer -> images.add(PeerImage.of(peer)));
        peers.set(first, true);
        peers.add(first);

        for (int i = 0; i < STEPS; i++) {
            try {
                step(any(peers.cluster.peers));
            } catch (ClusterException refused) {
                steps.add("refused: " + refused.getMessage());
            }
            peers.runChecked(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 200 : 20_000)));
        }
        peers.runChecked(Duration.ofMinutes(1));
    }

    private <T> T any(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private void step(SimulatedPeer peer) throws IOException {
        int choice = random.nextInt(8);
        steps.add(peer + " " + choice);
        switch (choice) {
            case 0 -> {
                if (PrivateCluster.privacy(peer).isPrivate()) {
                    peers.add(peer);
                }
            }
            case 1 -> {
                exports.add(peers.export(peer));
                images.add(PeerImage.of(peer));
            }
            case 2 -> PrivateCluster.restore(peer, any(exports));
            case 3 -> restart(any(images));
            case 4 -> restart(PeerImage.withNewStore(peer));
            case 5 -> {
                if (peers.cluster.peers.size() < MAX_PEERS) {
                    peers.start(false, "");
                }
            }
            case 6 -> peer.operator().call("UnsetPolicy", "key=cluster.private");
            default -> {
                SimulatedConfig.writeEmbedded(peer.folder(), false, "");
                Files.deleteIfExists(PolicyCache.file(peer.folder()));
                peer.environment.put("CLUSTER_PRIVATE", "false");
                peer.start();
            }
        }
    }

    private static void restart(PeerImage image) {
        image.restore();
        image.peer().start();
    }
}
