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

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Pins completed in ten minutes of load from the start of a peer. It shows whether a policy for the JIT compiler that is good at first stays good.
 */
final class LastingLoadBench {
    private static final int MINUTES = 10;
    private static final int CLIENTS = 32;
    private static final int PINS_PER_BATCH = 5_000;

    private final Path folder;
    private final Table table;

    LastingLoadBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void run() throws Exception {
        try (PinClient client = new PinClient();
                TestPeer peer = new TestPeer("lasting", folder)
                        .initUnhurried(TestCluster.SECRET, json -> {})
                        .start()) {
            long start = System.nanoTime();
            for (int minute = 1; minute <= MINUTES; minute++) {
                long from = System.nanoTime();
                int before = client.sent();
                while (System.nanoTime() - start < Duration.ofMinutes(minute).toNanos()) {
                    client.pin(peer.apiPort(), CLIENTS, PINS_PER_BATCH, List.of(peer.apiPort()));
                }
                table.row(
                        "pins completed in minute " + minute,
                        "pins/s",
                        (client.sent() - before) * 1e9 / (System.nanoTime() - from));
            }
            table.row(
                    "pins completed in " + MINUTES + " minutes",
                    "pins/s",
                    client.sent() * 1e9 / (System.nanoTime() - start));
            table.row("memory at most (VmHWM)", "MB", ProcessUse.megabytes(peer.pid(), "VmHWM"));
        }
    }
}
