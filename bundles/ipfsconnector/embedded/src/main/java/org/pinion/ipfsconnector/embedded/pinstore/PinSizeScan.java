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

import java.util.function.BooleanSupplier;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;

/**
 * Adds up the distinct local blocks of a pin. It reads only the blocks that have links, and writes nothing. To bound its memory,
 * it counts a block again that recurs after more than 262,144 others. For one thread.
 */
public final class PinSizeScan {
    private final Blockstore store;
    private final BooleanSupplier cancelled;
    private final VisitedNodes counted = new VisitedNodes();
    private long bytes;

    private PinSizeScan(Blockstore store, BooleanSupplier cancelled) {
        this.store = store;
        this.cancelled = cancelled;
    }

    /**
     * Returns the size of a pin in bytes.
     *
     * @throws ClusterException if a block is missing or its links cannot be read, or the scan was cancelled
     */
    public static long measure(Blockstore store, Pin pin, BooleanSupplier cancelled) {
        PinSizeScan scan = new PinSizeScan(store, cancelled);
        PinScan.Result result = new PinScan(store, scan::count).scan(new PinStore.Root(pin.cid(), pin.maxDepth()));
        Cid unreadable =
                result.damaged().isEmpty() ? result.opaque() : result.damaged().get(0);
        if (unreadable != null) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "pin " + pin.cid() + " cannot be measured: its block " + unreadable + " is missing or unreadable");
        }
        return scan.bytes;
    }

    private void count(Cid cid) {
        if (cancelled.getAsBoolean()) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "measuring a pin was cancelled at block " + cid);
        }
        if (!counted.add(cid, 0)) {
            return;
        }
        if (cid.multihash().code() == Multihash.IDENTITY) {
            bytes += cid.multihash().digestSize();
        } else {
            Entry entry = store.entry(cid.multihash());
            bytes += entry == null ? 0 : entry.bytes();
        }
    }
}
