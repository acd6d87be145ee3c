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
package org.pinion.ipfsconnector.embedded;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipfsconnector.embedded.blockstore.BlockWriter;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipld.dag.Block;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.informer.InformerTicks;
import org.pinion.spi.ipfsconnector.BlockCounts;
import org.pinion.spi.observations.Figure;

/** Stores streams of blocks, each on a thread of its own, and counts them. Thread-safe. */
final class BlockIntake implements AutoCloseable {
    private static final int THREADS = 64;

    private final CurrentRepo repos;
    private final IpfsNetwork network;
    private final InformerTicks ticks;
    private final Workers workers;
    private final BlockCounts counts = new BlockCounts();

    BlockIntake(CurrentRepo repos, IpfsNetwork network, InformerTicks ticks, Executors executors) {
        this.repos = repos;
        this.network = network;
        this.ticks = ticks;
        // There is no queue, because adds that wait for each other at several peers would deadlock.
        workers = executors.workers("ipfsconnector.embedded.put", THREADS, 0);
    }

    CompletableFuture<Void> store(Cursor<Block> blocks, boolean isVerified) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        workers.call(IpfsNetwork.BUSY, result, () -> {
            try (Cursor<Block> counted = counts.count(blocks.map(this::unblocked))) {
                ticks.tick();
                BlockWriter.write(counted, isVerified, repos.get().blocks(), result::isDone);
            }
            return null;
        });
        if (result.isCompletedExceptionally()) {
            blocks.close();
        }
        result.whenComplete((none, failure) -> counts.ended(failure));
        return result;
    }

    private Block unblocked(Block block) {
        network.denylist().check(block.cid());
        return block;
    }

    List<Figure> figures() {
        return counts.figures();
    }

    @Override
    public void close() {
        workers.close();
    }
}
