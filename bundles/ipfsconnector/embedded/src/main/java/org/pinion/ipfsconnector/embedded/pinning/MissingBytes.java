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
package org.pinion.ipfsconnector.embedded.pinning;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;

/** Turns a {@link PinWalk} into a dry run, which adds up the distinct blocks that the store lacks and stores none. For one thread. */
final class MissingBytes implements WalkSink {
    private final Blockstore store;
    private final HeldBlocks visited;
    private final List<Block> atHand;
    private final Function<Cid, byte[]> network;
    private final boolean skipsLeaves;
    private final LongConsumer onDownload;
    private long downloaded;
    private long skipped;

    /**
     * Prepares a count.
     *
     * @param visited the hold of the walk
     * @param atHand blocks that have been fetched already
     * @param skipsLeaves whether leaves count with their declared sizes instead of being fetched
     * @param onDownload receives each new value of {@link #downloaded}; it may block without making the walk time out
     */
    MissingBytes(
            Blockstore store,
            HeldBlocks visited,
            List<Block> atHand,
            Function<Cid, byte[]> network,
            boolean skipsLeaves,
            LongConsumer onDownload) {
        this.onDownload = onDownload;
        this.store = store;
        this.visited = visited;
        this.atHand = atHand;
        this.network = network;
        this.skipsLeaves = skipsLeaves;
    }

    long total() {
        return downloaded + skipped;
    }

    /** The part of the total that had to be fetched. */
    long downloaded() {
        return downloaded;
    }

    @Override
    public void accept(List<Block> blocks, Runnable write) {
        for (Block block : blocks) {
            downloaded += needsSpace(block.cid()) ? block.data().length : 0;
        }
        onDownload.accept(downloaded);
    }

    /** A damaged block is overwritten, and counts as stored already. */
    private boolean needsSpace(Cid cid) {
        return store.recordedEntry(cid.multihash()) == null;
    }

    @Override
    public byte @Nullable [] atHand(Cid cid) {
        return atHand.stream()
                .filter(block -> block.cid().equals(cid))
                .map(Block::data)
                .findAny()
                .orElse(null);
    }

    @Override
    public byte[] fetchAgain(Cid cid) {
        return network.apply(cid);
    }

    @Override
    public List<Cid> follow(Block block, List<Cid> links) {
        Map<Cid, Long> leaves = skipsLeaves ? DeclaredSizes.ofLeaves(block) : Map.of();
        leaves.forEach((leaf, bytes) -> {
            if (store.holds().hold(visited, leaf) && needsSpace(leaf)) {
                skipped += bytes;
            }
        });
        return links.stream().filter(link -> !leaves.containsKey(link)).toList();
    }
}
