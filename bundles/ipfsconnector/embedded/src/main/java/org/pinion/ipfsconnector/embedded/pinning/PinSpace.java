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

import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.StorageLimit;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.pinstore.ReclaimableBytes;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.RepoStat;
import org.pinion.spi.capacity.ReclaimableContent;

/** The space that a node can offer to new pins, and the pins that it has refused. Thread-safe. */
final class PinSpace {
    /** A refusal that is forgotten, here or by a restart, costs one more dry run. */
    private static final int MAX_REFUSALS = 65_536;

    private final Blockstore store;
    private final ReclaimableBytes reclaimable;
    private final Map<Root, Refusal> refusals = new BoundedMap<>(MAX_REFUSALS, true);
    private long reserved;

    /**
     * Why a pin was refused.
     *
     * @param needed the space in bytes from which another attempt can succeed
     * @param declared the size that its root declares; 0 for none
     */
    record Refusal(long needed, long declared) {
        /** An operator has asked for another attempt. */
        static final Refusal RECONSIDERED = new Refusal(0, 0);
    }

    PinSpace(Blockstore store, ReclaimableBytes reclaimable) {
        this.store = store;
        this.reclaimable = reclaimable;
    }

    Blockstore store() {
        return store;
    }

    ReclaimableBytes reclaimable() {
        return reclaimable;
    }

    /** The bytes that fit below a high-water mark. */
    long available(int percent) {
        RepoStat stat = store.stat();
        return Math.max(0, StorageLimit.mark(stat.storageMaxBytes(), percent) - stat.repoBytes());
    }

    /** As {@link #available}, but collects the garbage if less than {@code wanted} fits, because nothing else tells its size. Blocks. */
    long availableAfterGc(long wanted, int percent) {
        if (available(percent) < wanted) {
            long capacity = store.stat().storageMaxBytes();
            store.limit().collectGarbageFor(capacity - StorageLimit.mark(capacity, percent) + wanted);
        }
        return available(percent);
    }

    /** See {@link Pinner#freeForRepair}. */
    boolean freeForRepair(long bytes, @Nullable ReclaimableContent trash) {
        long lacking = bytes - availableAfterGc(bytes, 0);
        return lacking <= 0
                || (trash != null
                        && reclaimable.count(trash, lacking) >= lacking
                        && store.limit().displaceTrashFor(bytes));
    }

    /** The bytes that running pins have measured and not stored yet. */
    synchronized long reserved() {
        return reserved;
    }

    /** Reserves bytes unless other pins have reserved too much of what is available. Two pins could otherwise keep failing each other. */
    synchronized boolean reserve(long bytes, long available) {
        boolean fits = bytes == 0 || reserved + bytes <= available;
        reserved += fits ? bytes : 0;
        return fits;
    }

    synchronized void unreserve(long bytes) {
        reserved -= bytes;
    }

    synchronized @Nullable Refusal refusal(Root root) {
        return refusals.get(root);
    }

    synchronized void remember(Root root, Refusal refusal) {
        refusals.put(root, refusal);
    }

    synchronized void forget(Root root) {
        refusals.remove(root);
    }

    synchronized void reconsider(Predicate<Cid> roots) {
        refusals.replaceAll((root, refusal) -> roots.test(root.cid()) ? Refusal.RECONSIDERED : refusal);
    }
}
