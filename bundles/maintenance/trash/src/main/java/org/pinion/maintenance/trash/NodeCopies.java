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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.TrashAnchor;
import org.pinion.toolkit.internal.TrashEntry;
import org.pinion.toolkit.internal.UnpinnedBlocks;

/** Asks this peer's IPFS node about the copies in the trash. Any thread; blocks. */
final class NodeCopies {
    private static final Duration WAIT = Duration.ofSeconds(10);

    /** The assumed size of a copy whose root block does not tell it. */
    private static final long UNKNOWN_BYTES = 1 << 20;

    private final Part<IpfsConnector> node;
    private final Part<IpfsBlocks> blocks;
    private final Part<UnpinnedBlocks> unpinned;

    NodeCopies(Parts parts) {
        node = parts.of(IpfsConnector.class);
        blocks = parts.of(IpfsBlocks.class);
        unpinned = parts.of(UnpinnedBlocks.class);
    }

    /** Whether the node has the pin or its anchor, and so all of its blocks. */
    boolean isHeld(Pin pin) {
        return pin.type() != PinType.META && (isPinned(pin) || isAnchored(pin.cid()));
    }

    boolean isAnchored(Cid cid) {
        return isPinned(TrashAnchor.of(cid));
    }

    /** Whether the node has a direct pin of a CID. */
    boolean isDirect(Cid cid) {
        return isPinned(Pin.of(cid, PinOptions.builder().mode(PinMode.DIRECT).build()));
    }

    private boolean isPinned(Pin pin) {
        return Waits.awaitOrCancel(node.get().pinStatus(pin), WAIT, "asking the IPFS node for " + pin.cid())
                .isPinned(pin.maxDepth());
    }

    /** Why the node would keep the content of some CIDs through a garbage collection. Kubo tells only of its pins. */
    Map<Cid, String> keepers(List<Cid> cids) {
        UnpinnedBlocks embedded = unpinned.now();
        Map<Cid, String> keepers = new HashMap<>(embedded == null ? Map.of() : embedded.keepers(cids));
        for (Cid cid : cids) {
            if (isHeld(Pin.of(cid, PinOptions.NONE)) || isDirect(cid)) {
                keepers.put(cid, "its IPFS node still has the pin, and \"ipfs kept\" shows why");
            }
        }
        return keepers;
    }

    /** Has the next {@code ipfs gc} of an embedded node remove erased bytes from the datastore's files. */
    void erased() {
        Optional.ofNullable(unpinned.now()).ifPresent(UnpinnedBlocks::purgeAtNextCollection);
    }

    /** Pins a copy on the node. */
    CompletableFuture<Void> fetch(Pin pin) {
        return node.get().pin(pin);
    }

    /** About how many bytes releasing an entry frees on this peer. */
    long bytesHeld(TrashEntry entry) {
        Pin pin = entry.pin();
        if (!isHeld(pin)) {
            return 0;
        }
        if (entry.bytes() >= 0) {
            return entry.bytes();
        }
        try {
            byte[] root = block(pin.cid());
            if (pin.maxDepth() == 0 || pin.cid().codec() == Cid.RAW) {
                return root.length;
            }
            if (pin.cid().codec() == Cid.DAG_PB) {
                return root.length
                        + DagPb.decode(root).links().stream()
                                .mapToLong(link -> Math.max(0, Math.min(link.tsize(), Integer.MAX_VALUE * 1024L)))
                                .sum();
            }
            return pin.type() == PinType.SHARD ? Math.max(pin.options().shardSize(), UNKNOWN_BYTES) : UNKNOWN_BYTES;
        } catch (ClusterException | IllegalArgumentException unreadable) {
            return UNKNOWN_BYTES;
        }
    }

    /** Reads a block, from the network if the node lacks it. */
    byte[] block(Cid cid) {
        return Waits.awaitOrCancel(blocks.get().getBlock(cid), WAIT, "reading the block " + cid);
    }
}
