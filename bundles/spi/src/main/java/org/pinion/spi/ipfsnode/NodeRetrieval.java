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
package org.pinion.spi.ipfsnode;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Reads through the node in this process, for a caller that decides whom the node asks and what it stores. Any thread. The
 * fetches do not look at the local blockstore, never block, and are withdrawn when their future is cancelled.
 */
public interface NodeRetrieval {
    /**
     * Fetches a block by bitswap from the connected nodes of cluster members and from no other node, without storing it. Fails
     * with {@code TIMEOUT} after the node's {@code pin_timeout}.
     */
    CompletableFuture<byte[]> fetchFromMembers(Cid cid);

    /** Like {@link #fetchFromMembers}, but asks all connected nodes and searches for providers. */
    CompletableFuture<byte[]> fetchFromNetwork(Cid cid);

    /** Stores a verified block until the next garbage collection, unless the space is reserved for pins. May block on the disk. */
    void cache(Block block);

    /** Whether {@link #fetchFromMembers} would ask a node now. */
    boolean isConnectedMember(PeerId node);

    /**
     * Looks up a pin of the node that contains a block. A raw CID matches the block under any codec. A CID that contains its block is
     * not indexed. Blocks on the disk.
     *
     * @param candidates selects among the pins that contain the block, by their roots
     * @param limit how long the lookup may take
     * @return the root of such a pin; empty if there is none
     * @throws org.pinion.spi.ClusterException {@code UNAVAILABLE} if that is unknown, for example while the index is being built
     */
    Optional<Cid> findPin(Cid block, Predicate<Cid> candidates, Duration limit);
}
