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
package org.pinion.itests.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pinion.itests.testkit.TestPeer;

/** Compares the cost of draining a peer's pins with that of pinning them. In both cases one of three peers fetches a copy. */
final class MoveCostBench {
    /** The first round includes most of the JIT compilation. */
    private static final int ROUNDS = 2;

    private static final int PINS = ScaleOptions.MOVED_PINS;

    private final Path folder;
    private final Table table;

    MoveCostBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void run() throws Exception {
        try (ScaleCluster cluster = new ScaleCluster(folder, 3, json -> {})) {
            CostMeter meter = new CostMeter(cluster, table);
            List<PinLoader> rounds = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                rounds.add(new PinLoader(cluster, meter, round * PINS, PINS, 2));
                rounds.get(round).storeAtFirstPeer();
            }
            cluster.start();
            meter.awaitQuiet(Duration.ZERO);
            TestPeer drained = cluster.peer(1);
            for (PinLoader round : rounds) {
                Cost added = meter.measure(PINS + " new pins", Duration.ZERO, round::pin);
                Cost moved = meter.measure(
                        "their drain",
                        Duration.ZERO,
                        () -> table.row(
                                "until the peer is safe to remove", "s", Bench.seconds(() -> drain(cluster, drained))));
                table.row("CPU time, a moved pin : a new pin", "times", moved.cpuSeconds() / added.cpuSeconds());
                round.readBack();
                cluster.peer(0).ctl("peers", "resume", drained.id()).expectSuccess();
                meter.awaitQuiet(Duration.ZERO);
            }
        }
    }

    private static void drain(ScaleCluster cluster, TestPeer drained) throws IOException {
        ScaleCluster.post(cluster.peer(0), "/repair/peers/" + drained.id() + "/drain", "text/plain", new byte[0]);
        cluster.await(drained.name() + " is safe to remove", () -> {
            // Frequent polls would add to the cost.
            Thread.sleep(1000);
            String states = ScaleCluster.get(cluster.peer(0), "/repair/peers");
            return states.contains("safe to remove") ? "" : states;
        });
    }
}
