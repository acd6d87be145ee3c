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
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.crowd.Content;
import org.pinion.itests.testkit.crowd.Crowd;
import org.pinion.itests.testkit.crowd.CrowdNetwork;
import org.pinion.itests.testkit.crowd.CrowdNode;
import org.pinion.itests.testkit.crowd.NodeSetup;

/** The embedded node beside Kubo in a crowd: how soon its content is findable, and how soon it finds content. */
final class CrowdBench {
    private static final int ROUNDS = 5;
    private static final int PINS_PER_ROUND = 3;
    private static final int LEAVES = 400;
    private static final int LARGE_CROWD = 1000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Long enough for the first refresh of a routing table, which waits for the silent peers. */
    private static final Duration WARM_UP = Duration.ofSeconds(30);

    private final Path folder;
    private final Table table;

    CrowdBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void run() throws Exception {
        Optional<Path> binary = Others.findKubo("a crowd beside Kubo");
        if (binary.isEmpty()) {
            return;
        }
        if (!CrowdNetwork.isPublic()) {
            System.out.println(
                    "skipped: a crowd beside Kubo; it needs a network namespace with: " + CrowdNetwork.SETUP);
            return;
        }
        try (Crowd crowd = new Crowd(Crowd.USUAL_SIZE, 1);
                CrowdNode kubo = CrowdNode.kubo(binary.get(), folder.resolve("kubo"), joining(crowd));
                CrowdNode ours = CrowdNode.pinion(folder.resolve("ours"), joining(crowd))) {
            Thread.sleep(WARM_UP.toMillis());
            table.row("memory idle in the crowd (VmRSS)", "MB", ProcessUse.megabytes(ours.pid(), "VmRSS"));
            Contestant pinion = new Contestant("Pinion", ours, crowd);
            Contestant control = new Contestant("Kubo", kubo, crowd);
            for (int round = 0; round < ROUNDS; round++) {
                pinion.measure(2 * round);
                control.measure(2 * round + 1);
            }
            pinion.print();
            control.print();
            pinion.seconds.printOver(table, control.seconds);
        }
        try (Crowd crowd = new Crowd(LARGE_CROWD, 2);
                CrowdNode ours = CrowdNode.pinion(folder.resolve("large"), joining(crowd))
                        .awaitJoined()) {
            Contestant pinion = new Contestant("Pinion among " + LARGE_CROWD, ours, crowd);
            pinion.measure(0);
            pinion.print();
        }
    }

    private static NodeSetup joining(Crowd crowd) {
        return NodeSetup.dhtClient(crowd.servers().get(0));
    }

    /** One node and its figures. */
    private final class Contestant {
        private final String name;
        private final CrowdNode node;
        private final Crowd crowd;
        private final Samples seconds;
        private double worstShare = 100;

        Contestant(String name, CrowdNode node, Crowd crowd) {
            this.name = name;
            this.node = node;
            this.crowd = crowd;
            seconds = new Samples(name);
        }

        void measure(int seed) throws IOException {
            for (int i = 0; i < PINS_PER_ROUND; i++) {
                Content content = Content.of("block " + seed + "." + i);
                crowd.provide(crowd.newClient(), content);
                long start = System.nanoTime();
                String error = node.pin(content.root(), PATIENCE).join();
                if (!error.isEmpty()) {
                    throw new IllegalStateException(name + " did not pin " + content.root() + ": " + error);
                }
                seconds.add("first block of a pin", secondsSince(start));
            }
            PeerId id = node.id();
            long start = System.nanoTime();
            CrowdNode.AddedFile file = node.add(LEAVES, seed);
            seconds.add(
                    "root findable",
                    secondsUntil(start, () -> crowd.isFindable(file.root().multihash(), id)));
            seconds.add(
                    LEAVES + " blocks findable", secondsUntil(start, () -> file.findableLeaves(crowd, id) == LEAVES));
            worstShare = Math.min(worstShare, 100.0 * file.findableLeaves(crowd, id) / LEAVES);
        }

        void print() {
            seconds.print(table, "s");
            table.row("findable after " + PATIENCE.toSeconds() + " s, worst round, " + name, "%", worstShare);
        }
    }

    /** Infinite if the condition does not come true in time. */
    private static double secondsUntil(long start, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (secondsSince(start) > PATIENCE.toSeconds()) {
                return Double.POSITIVE_INFINITY;
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        return secondsSince(start);
    }

    private static double secondsSince(long start) {
        return (System.nanoTime() - start) / 1e9;
    }
}
