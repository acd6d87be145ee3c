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

import java.time.Duration;
import java.util.Random;
import java.util.function.Consumer;

/** The faults of a {@link RandomRun}. */
final class RandomFaults {
    private final SimulatedCluster cluster;
    private final Consumer<String> log;
    private final Random random;

    /** No protocol survives a majority of wrong clocks, so only this peer's goes wrong. */
    private final int unsynchronized;

    RandomFaults(SimulatedCluster cluster, Consumer<String> log) {
        this.cluster = cluster;
        this.log = log;
        random = cluster.loop.random;
        unsynchronized = random.nextInt(3);
    }

    void inject(SimulatedPeer peer) {
        Feature feature = Feature.values()[random.nextInt(Feature.values().length)];
        switch (random.nextInt(13)) {
            case 0 -> apply(peer + " is killed", peer::kill);
            case 1 -> peer.beforePinWrite.add(() -> apply(peer + " is killed before it writes a pin", peer::kill));
            case 2 ->
                peer.beforeRecordWrite.add(() -> apply(peer + " is killed before it writes a record", peer::kill));
            case 3 -> apply(peer + " is cut off", () -> cluster.partition(peer.index));
            case 4 -> apply(peer + " receives no pins", () -> cluster.pinLog.hold(peer));
            case 5 -> apply(peer + " receives no records", () -> cluster.recordLog.hold(peer));
            case 6 -> apply(peer + " has a full disk", () -> peer.diskFull = true);
            case 7 -> apply(peer + " stops " + feature, () -> peer.process().stop(feature));
            case 8 -> setClock(cluster.peer(unsynchronized));
            default -> heal();
        }
    }

    private void setClock(SimulatedPeer peer) {
        int days = random.nextInt(4) == 0 ? -40 : 40;
        apply("the clock of " + peer + " is off by " + days + " days", () -> peer.clockOffset = Duration.ofDays(days));
        if (random.nextBoolean()) {
            restart(peer);
        }
    }

    private void apply(String text, Runnable fault) {
        log.accept(text);
        fault.run();
    }

    void restart(SimulatedPeer peer) {
        peer.diskFull = false;
        apply(peer + " starts", peer::start);
    }

    void heal() {
        log.accept("all faults end");
        cluster.partition();
        cluster.pinLog.release();
        cluster.recordLog.release();
        for (SimulatedPeer peer : cluster.peers) {
            peer.diskFull = false;
            peer.clockOffset = Duration.ZERO;
            peer.beforePinWrite.clear();
            peer.beforeRecordWrite.clear();
            if (!peer.isUp()) {
                peer.start();
            }
            peer.features.forEach(peer.process()::start);
        }
    }
}
