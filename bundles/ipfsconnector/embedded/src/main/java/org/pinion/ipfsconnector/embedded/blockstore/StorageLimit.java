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
package org.pinion.ipfsconnector.embedded.blockstore;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoStat;
import org.pinion.spi.health.Problem;

/** Enforces {@code storage_max}, and reports since when it is reached. Thread-safe. */
public final class StorageLimit {
    private static final String SETTING = "ipfs_connector.embedded.storage_max";

    private final long maxBytes;
    private final InstantSource clock;
    private @Nullable Refusal refusal;

    /** The first write that was refused. The node counts as full until a write of that size would fit. */
    private record Refusal(long wanted, Instant since) {}

    public StorageLimit(long maxBytes, InstantSource clock) {
        this.maxBytes = maxBytes;
        this.clock = clock;
    }

    /**
     * Throws if a block may not be stored.
     *
     * @param stored the bytes of the blocks that are already stored
     * @param more the bytes of the current batch, including this block
     */
    void check(Block block, long stored, long more) {
        int bytes = block.data().length;
        if (bytes > Blockstore.MAX_BLOCK_BYTES) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "block " + block.cid() + " has " + bytes + " bytes, the limit is " + Blockstore.MAX_BLOCK_BYTES);
        }
        if (stored + more > maxBytes) {
            refused(more);
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "disk full: with block " + block.cid() + " the IPFS node would have " + (stored + more) + " bytes, "
                            + SETTING + " is " + maxBytes
                            + "; raise it, or unpin content and run a garbage collection");
        }
    }

    private synchronized void refused(long wanted) {
        if (refusal == null) {
            refusal = new Refusal(wanted, clock.instant());
        }
    }

    /** The problem to report when the blocks have the given total size. */
    synchronized List<Problem> problems(long bytes) {
        Refusal first = refusal;
        if (first == null || bytes + first.wanted() <= maxBytes) {
            refusal = null;
            return List.of();
        }
        return List.of(new Problem(
                "ipfs-full",
                "disk full: the blocks of the IPFS node have " + bytes + " bytes, " + SETTING + " is " + maxBytes
                        + "; new content is refused: raise it, or unpin some and run \"ipfs gc\"",
                first.since()));
    }

    /**
     * Returns the size of the repository and its effective limit.
     *
     * @param bytes the size of all blocks
     * @param available the free space of the disk, in bytes
     */
    RepoStat stat(long bytes, long available) {
        return new RepoStat(bytes, available < maxBytes - bytes ? bytes + available : maxBytes);
    }
}
