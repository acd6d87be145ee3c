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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Pins completed and acknowledged a second, just after a start and warm, for one client and for many: a peer with its IPFS node inside and,
 * where the programs are found, one of ours and one of the reference beside Kubo. One peer runs at a time, in turns.
 */
final class PinBench {
    private static final int ROUNDS = Integer.getInteger("pinion.bench.rounds", 3);
    private static final int FIRST = 2_000;
    private static final int FIRST_OF_MANY = 10_000;
    private static final int WARM_UP_PINS = 5_000;
    private static final int WARM_UP_PASSES = 12;
    private static final int ONE = 3_000;
    private static final int MANY = 15_000;
    private static final int CLIENTS = 32;

    private final Path folder;
    private final Table table;
    private final Samples inside = new Samples("IPFS node inside");
    private final Samples beside = new Samples("beside Kubo");
    private final Samples reference = new Samples("the reference");

    PinBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        Optional<Others> others = Others.find("pins beside Kubo and of the reference");
        try (PinClient client = new PinClient()) {
            for (int round = 0; round < ROUNDS; round++) {
                Path place = Files.createDirectories(folder.resolve("round" + round));
                try (TestPeer embedded = new TestPeer("embedded", place.resolve("embedded"))
                        .initUnhurried(TestCluster.SECRET, json -> {})) {
                    measure(client, Peer.of(embedded), WARM_UP_PASSES, inside);
                }
                if (others.isPresent()) {
                    besideKubo(client, others.get(), place);
                }
            }
        }
        List.of(inside, beside, reference).forEach(samples -> samples.print(table, "pins/s"));
        if (others.isPresent()) {
            inside.printOver(table, reference);
            beside.printOver(table, reference);
        }
    }

    private void besideKubo(PinClient client, Others others, Path place) throws Exception {
        try (KuboNode kubo = new KuboNode(others.kubo(), place.resolve("kubo")).awaitReady();
                TestPeer ours = new TestPeer("ours", place.resolve("ours"))
                        .initUnhurried(TestCluster.SECRET, json -> Others.useKubo(json, kubo));
                ReferencePeer theirs = new ReferencePeer(others.reference(), place.resolve("theirs"), kubo)) {
            measure(client, Peer.of(theirs), 1, reference); // it has no compiler to warm
            measure(client, Peer.of(ours), WARM_UP_PASSES, beside);
        }
    }

    /** Every run waits for its pins, so none is measured beside the backlog of the one before. */
    private static void measure(PinClient client, Peer peer, int warmUpPasses, Samples samples) throws Exception {
        peer.start();
        peer.awaitReady();
        int port = peer.apiPort();
        List<Integer> all = List.of(port);
        client.pin(port, 1, FIRST, all).addTo(samples, "just started, 1 client");
        peer.stop();
        peer.start();
        peer.awaitReady();
        client.pin(port, CLIENTS, FIRST_OF_MANY, all).addTo(samples, "just started, " + CLIENTS + " clients");
        client.warmUp(port, CLIENTS, WARM_UP_PINS, warmUpPasses, all);
        client.warmUp(port, 1, FIRST, 1, all);
        client.pin(port, 1, ONE, all).addTo(samples, "warm, 1 client");
        client.pin(port, CLIENTS, MANY, all).addTo(samples, "warm, " + CLIENTS + " clients");
        peer.stop();
    }
}
