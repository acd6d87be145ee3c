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
package org.pinion.adder;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.part.Part;

/**
 * Blocks that other IPFS nodes have.
 *
 * @param blocks finds them
 * @param swarm tells whether the node is connected to others
 */
record Elsewhere(Part<IpfsBlocks> blocks, Part<IpfsSwarm> swarm) {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    /** For a node that is connected to nobody. */
    private static final Duration ALONE = Duration.ofSeconds(1);

    /** Those of a few blocks that are found within a short time. */
    Set<Cid> find(List<Cid> wanted) throws InterruptedException {
        IpfsBlocks network = blocks.get();
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        wanted.forEach(cid -> answers.add(network.getBlock(cid)));
        CompletableFuture<Void> all = CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]));
        if (!ended(all, ALONE) && !isAlone()) {
            ended(all, PATIENCE.minus(ALONE));
        }
        Set<Cid> found = new HashSet<>();
        for (int i = 0; i < answers.size(); i++) {
            CompletableFuture<byte[]> answer = answers.get(i);
            answer.cancel(false);
            if (!answer.isCompletedExceptionally()) {
                found.add(wanted.get(i));
            }
        }
        return found;
    }

    static boolean ended(CompletableFuture<?> stage, Duration atMost) throws InterruptedException {
        try {
            stage.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException failed) {
            return true;
        } catch (TimeoutException late) {
            return false;
        }
    }

    private boolean isAlone() throws InterruptedException {
        IpfsSwarm present = swarm.now();
        if (present == null) {
            return false;
        }
        CompletableFuture<Boolean> alone = present.swarmPeers().thenApply(List::isEmpty);
        return ended(alone, ALONE) && !alone.isCompletedExceptionally() && alone.join();
    }
}
