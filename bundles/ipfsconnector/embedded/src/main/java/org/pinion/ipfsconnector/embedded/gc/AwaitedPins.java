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
package org.pinion.ipfsconnector.embedded.gc;

import java.util.List;
import java.util.function.Consumer;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.pinstore.PinScan;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;

/**
 * Finds complete DAGs that the cluster wants on this peer although the node has no pin for them: the pin has waited in
 * the queue for longer than its add is protected, or its record was lost. Such a DAG may be the only copy, so a
 * collection that no operator asked for keeps it. An incomplete DAG is not kept, or a pin that is too large would
 * occupy all free space.
 */
final class AwaitedPins {
    /** Includes {@code pinned}, because the tracker notices a lost record only at its next comparison with the node. */
    private static final StatusFilter ALLOCATED_HERE =
            StatusFilter.parse("pinned,pin_queued,pinning,pin_error,cluster_error,unexpectedly_unpinned");

    private final Part<PinTracker> tracker;
    private final Part<Pinset> pinset;

    AwaitedPins(Parts parts) {
        tracker = parts.of(PinTracker.class);
        pinset = parts.of(Pinset.class);
    }

    /**
     * Visits the blocks of those DAGs.
     *
     * @throws ClusterException {@code UNAVAILABLE} while the pin tracker or the pin set is
     */
    void forEachBlock(NodeRepo repo, Consumer<Cid> visitor) {
        Blockstore store = repo.blocks();
        PinScan check = new PinScan(store, cid -> {});
        PinScan visit = new PinScan(store, visitor);
        tracker.get().statusAll(ALLOCATED_HERE).forEach(pin -> {
            boolean isPinned =
                    pin.status().status() == TrackerStatus.PINNED && repo.pins().depth(pin.cid()) != null;
            if (isPinned || !wasStored(store, pin.cid())) {
                return;
            }
            for (Root root : roots(pin.cid())) {
                if (check.scan(root).damaged().stream().allMatch(cid -> wasStored(store, cid))) {
                    visit.scan(root);
                }
            }
        });
    }

    /** A block on a failed disk may return and complete its DAG. */
    private static boolean wasStored(Blockstore store, Cid cid) {
        return store.contains(cid) || store.recordedEntry(cid.multihash()) != null;
    }

    private List<Root> roots(Cid cid) {
        Pin pin = pinset.get().get(cid).orElse(null);
        if (pin == null) {
            return List.of();
        }
        Root root = new Root(cid, pin.maxDepth());
        // a large shard has two levels of links, although its pin has depth 1
        return pin.type() == PinType.SHARD && pin.maxDepth() == 1 ? List.of(root, new Root(cid, 2)) : List.of(root);
    }
}
