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
import org.pinion.ipld.dag.Block;
import org.pinion.spi.replication.PushStream;
import org.pinion.spi.rpc.NodeWithMeta;

/** A peer that receives blocks over the connection between the embedded IPFS nodes. */
record PushDestination(PushStream stream) implements Destination {

    @Override
    public boolean awaitCapacity(Duration timeout) throws InterruptedException {
        return stream.awaitCapacity(timeout);
    }

    @Override
    public boolean put(NodeWithMeta block) {
        return stream.send(new Block(block.cid(), block.data()));
    }

    @Override
    public long takenBytes() {
        return stream.receivedBytes();
    }

    @Override
    public long backlogBytes() {
        return stream.backlogBytes();
    }

    @Override
    public CompletableFuture<Void> end() {
        return stream.end();
    }

    @Override
    public void abort() {
        stream.abort();
    }
}
