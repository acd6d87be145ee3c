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
package org.pinion.maintenance.scrub;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.ipfsconnector.internal.StoredBlock;

/** An IPFS node in memory whose blocks a test can damage. */
final class MemoryNode implements IpfsConnector, IpfsScrub {
    final Map<Cid, byte[]> blocks = new HashMap<>();
    final Map<Cid, Integer> pins = new HashMap<>();
    final List<Cid> reads = new ArrayList<>();
    boolean down;

    @Override
    public OptionalInt pinnedDepth(Pin pin) {
        Integer depth = pins.get(pin.cid());
        return depth == null ? OptionalInt.empty() : OptionalInt.of(depth);
    }

    @Override
    public StoredBlock readStored(Cid block) {
        if (down) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the node is down");
        }
        reads.add(block);
        byte[] data = blocks.get(block);
        if (data == null) {
            return StoredBlock.MISSING;
        }
        return block.multihash().matches(data) ? StoredBlock.intact(data) : StoredBlock.CORRUPT;
    }

    @Override
    public void repairBlock(Cid root, Cid block, byte @Nullable [] goodCopy) {
        if (goodCopy == null) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "nobody has it");
        }
        blocks.put(block, goodCopy);
    }

    @Override
    public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin) {
        return CompletableFuture.completedFuture(
                pins.containsKey(pin.cid()) ? IpfsPinStatus.RECURSIVE : IpfsPinStatus.UNPINNED);
    }

    @Override
    public CompletableFuture<IpfsId> id() {
        throw new AssertionError("not needed");
    }

    @Override
    public CompletableFuture<Void> pin(Pin pin) {
        throw new AssertionError("the scrub never pins");
    }

    @Override
    public CompletableFuture<Void> unpin(Cid cid) {
        throw new AssertionError("the scrub never unpins");
    }

    @Override
    public Cursor<IpfsPin> pins(Set<IpfsPinStatus> kinds) {
        throw new AssertionError("not needed");
    }
}
