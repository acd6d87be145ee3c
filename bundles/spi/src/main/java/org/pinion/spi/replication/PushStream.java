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
package org.pinion.spi.replication;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.dag.Block;

/**
 * The blocks of an add on their way to one IPFS node. Its progress and result are those of that node alone, whichever
 * route the blocks take. For one thread.
 */
public interface PushStream {

    /** The bytes that each block counts in addition to its data, because small blocks cost memory and time too. */
    int BLOCK_OVERHEAD_BYTES = 256;

    /** Waits until the backlog permits another block, or the push has failed; false after the timeout. */
    boolean awaitCapacity(Duration timeout) throws InterruptedException;

    /** Sends a block without waiting; false if the push has failed. Call {@link #awaitCapacity} before each. */
    boolean send(Block block);

    /** The bytes that the node has acknowledged as received; they are not yet durable. */
    long receivedBytes();

    /** The bytes that were sent and not yet acknowledged. */
    long backlogBytes();

    /**
     * Ends the push. The result completes when the node has verified and fsynced every block, or fails with a {@link
     * org.pinion.spi.ClusterException}. It has no timeout.
     */
    CompletableFuture<Void> end();

    /** Cancels the push; the node treats what it has received as garbage. */
    void abort();
}
