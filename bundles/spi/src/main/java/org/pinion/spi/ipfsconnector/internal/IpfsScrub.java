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
package org.pinion.spi.ipfsconnector.internal;

import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.ipfsconnector.IpfsConnector;

/**
 * An {@link IpfsConnector} that also implements this lets the scrub verify and repair its stored blocks. Any thread; every
 * method blocks, and ends when its thread is interrupted. A {@link ClusterException} with a
 * {@linkplain org.pinion.spi.ErrorCode#retryable retryable} code means that the node is unavailable, and
 * says nothing about a block.
 */
public interface IpfsScrub {
    /**
     * The depth in which the node has pinned the CID of a pin, whether or not its blocks are intact: -1 for the whole DAG,
     * otherwise the number of levels below the root. Empty if the node has no such pin.
     */
    OptionalInt pinnedDepth(Pin pin);

    /**
     * Reads a block from the node's storage and compares it with its hash. Never asks the network.
     *
     * @throws ClusterException if the block can be shown neither to be intact nor to be damaged
     */
    StoredBlock readStored(Cid block);

    /**
     * Tries to replace a corrupt or missing block, and returns once the stored block is intact. It never removes a block
     * or a pin, and does no harm if the block is intact already.
     *
     * @param root a pin that needs the block
     * @param goodCopy bytes that match the block's hash; null if the caller has none, so that the node has to find them
     * @throws ClusterException with the reason and the operator's next step, if the block is still damaged
     */
    void repairBlock(Cid root, Cid block, byte @Nullable [] goodCopy);
}
