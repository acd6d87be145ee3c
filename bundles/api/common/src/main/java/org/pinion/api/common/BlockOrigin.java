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
package org.pinion.api.common;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.denylist.Denylist;

/** Where a {@link BlockFetcher} gets its blocks. Called on the fetcher's thread. Blocks must match their CIDs. */
public interface BlockOrigin {
    /** The block if it can be read in this process, otherwise null. */
    byte @Nullable [] readLocal(Cid cid);

    /** Whether {@link #readLocal} would return the block. */
    boolean isLocal(Cid cid);

    /** Starts to fetch a block, without blocking. Cancelling the future stops the work. */
    CompletableFuture<byte[]> fetch(Cid cid);

    /** Waits for a fetch that {@link #fetch} started; fails like {@link EmbeddedNode#await}. */
    default byte[] await(Cid cid, CompletableFuture<byte[]> fetch, RequestDeadline deadline) {
        return EmbeddedNode.await(fetch, deadline);
    }

    /** The blocks that are refused wherever they are. */
    default Denylist denylist() {
        return Denylist.NONE;
    }

    /** How many blocks may be prefetched at present. A block has at most 2 MiB, usually 256 KiB. */
    default int maxPrefetches() {
        return 16;
    }
}
