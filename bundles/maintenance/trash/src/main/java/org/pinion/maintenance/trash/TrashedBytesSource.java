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

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.spi.capacity.KeptBytes;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.KeptTally;
import org.pinion.toolkit.internal.TrashStore;

/** Reports the entries of the trash of which this peer has a copy. Any thread. */
final class TrashedBytesSource implements KeptBytesSource {
    private final Executors executors;
    private final Part<IpfsConnector> node;
    private final LocalTrash trash;
    private final NodeCopies copies;

    TrashedBytesSource(Executors executors, Parts parts, LocalTrash trash, NodeCopies copies) {
        this.executors = executors;
        this.trash = trash;
        this.copies = copies;
        node = parts.of(IpfsConnector.class);
    }

    @Override
    public List<KeptBytes> kept() {
        TrashStore store = trash.store();
        KeptTally tally = new KeptTally("pin", executors::nanoTime);
        AtomicLong newestUptimeMillis = new AtomicLong();
        tally.scan(store.list(null), entry -> {
            if (trash.isPinned(entry.cid()) ? copies.isAnchored(entry.cid()) : copies.isHeld(entry.pin())) {
                tally.addCopy(node.get(), entry.pin(), entry.bytes());
                newestUptimeMillis.accumulateAndGet(entry.uptimeMillis(), Math::max);
            }
        });
        long leftMillis = newestUptimeMillis.get() + trash.retention().toMillis() - store.uptimeMillis();
        return tally.report(
                "trash",
                "the unpin can still be undone",
                executors.clock().instant().plusMillis(Math.max(0, leftMillis)),
                "ipfs-cluster-ctl trash empty");
    }
}
