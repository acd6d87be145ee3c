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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.pinion.ipfsconnector.embedded.blockstore.MarkFilter;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/**
 * Finds most of the pinned blocks of a sweep by scans in key order, where a lookup for each would read a page of the store at random. It can
 * only keep blocks: the others are looked up singly before they are removed. For one thread.
 */
public final class PinnedRanges {
    /** Bounds a scan, because one block can be in millions of pins. */
    private static final int ROWS_PER_BLOCK = 4;

    private final Datastore datastore;
    private final MarkFilter recursiveRoots;

    PinnedRanges(Datastore datastore, Cursor<Root> pins, long blocks, Runnable check) {
        this.datastore = datastore;
        recursiveRoots = new MarkFilter(blocks, MarkFilter.MAX_BITS / 2, 0, 1);
        pins.forEach(root -> {
            check.run();
            if (root.depth() == PinStore.ALL && root.cid().codec() != Cid.RAW) {
                recursiveRoots.add(root.cid().multihash());
            }
        });
    }

    /** Whether this was a recursive pin when the sweep began, with the false positives of a Bloom filter. */
    boolean wasProbablyRecorded(Root root) {
        return root.depth() == PinStore.ALL && recursiveRoots.spares(root.cid().multihash());
    }

    /** Some of the pinned blocks between the first and the last of a sorted list. {@code isPin} confirms the pin that a block's row names. */
    Set<Multihash> pinnedAmong(List<Cid> blocks, Predicate<Root> isPin) {
        Set<Multihash> pinned = new HashSet<>();
        if (blocks.size() < 2) {
            return pinned;
        }
        Cid first = blocks.get(0);
        Cid last = blocks.get(blocks.size() - 1);
        scan(NodeIndexRows.members(first), NodeIndexRows.members(last), blocks.size(), row -> {
            Multihash block = NodeIndexRows.hashOfMember(row.key());
            if (!pinned.contains(block) && isPin.test(NodeIndexRows.decodeRoot(row.value()))) {
                pinned.add(block);
            }
        });
        // Most roots have no row but their pin record.
        List<Cid> firstRoots = BlockIndex.impliedRoots(first);
        List<Cid> lastRoots = BlockIndex.impliedRoots(last);
        for (int i = 0; i < Math.min(firstRoots.size(), lastRoots.size()); i++) {
            scan(
                    NodeRows.PIN.key(firstRoots.get(i)),
                    NodeRows.PIN.key(lastRoots.get(i)),
                    blocks.size(),
                    row -> pinned.add(NodeRows.PIN.keyOf(row.key()).multihash()));
        }
        return pinned;
    }

    private void scan(byte[] from, byte[] to, int blocks, Consumer<Row> visitor) {
        try {
            datastore.scan(Space.NODE, from, to).take(ROWS_PER_BLOCK * blocks).forEach(visitor);
        } catch (CorruptDataException | IllegalArgumentException unreadable) {
            // The single lookups report the rows that matter.
        }
    }
}
