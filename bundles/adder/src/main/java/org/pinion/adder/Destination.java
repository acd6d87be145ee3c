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
import java.util.concurrent.CompletableFuture;
import org.pinion.spi.rpc.NodeWithMeta;

/** One stream of blocks to one peer. For the adding thread. */
interface Destination {

    /** Waits until the destination can take a block, or has failed; false after the timeout. */
    boolean awaitCapacity(Duration timeout) throws InterruptedException;

    /** Hands over a block without waiting; false if the destination has failed. */
    boolean put(NodeWithMeta block);

    /** The bytes that the peer has taken, including an overhead for each block. */
    long takenBytes();

    /** The bytes that were handed over and not yet taken. */
    long backlogBytes();

    /** Ends the stream, unless it has ended. The result completes when all blocks are durable. */
    CompletableFuture<Void> end();

    /** Cancels the stream. */
    void abort();
}
