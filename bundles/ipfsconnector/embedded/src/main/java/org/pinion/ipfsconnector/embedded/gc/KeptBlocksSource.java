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

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.PendingPinHolds;
import org.pinion.ipfsconnector.embedded.pinstore.PinScan;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.capacity.KeptBytes;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.KeptTally;
import org.pinion.toolkit.internal.UnpinnedBlocks;

/** Reports the blocks that this node keeps without a pin. Any thread. */
public final class KeptBlocksSource implements KeptBytesSource, UnpinnedBlocks {
    private static final String END_LEASES = "ipfs-cluster-ctl gc end-leases " + KeptBytes.THIS_PEER;
    private static final String RELEASE_DISKS = "ipfs-cluster-ctl disks release  # on " + KeptBytes.THIS_PEER;

    /** The size of more recovered blocks is reported as unknown. */
    private static final int MAX_MEASURED = 100_000;

    private final Supplier<NodeRepo> repos;
    private final Executors executors;

    /** The supplier throws while the datastore is unavailable. */
    public KeptBlocksSource(Supplier<NodeRepo> repos, Executors executors) {
        this.repos = repos;
        this.executors = executors;
    }

    @Override
    public List<KeptBytes> kept() {
        NodeRepo repo = repos.get();
        Blockstore store = repo.blocks();
        List<KeptBytes> kept = new ArrayList<>(leases(store));
        int streams = store.pendingPins().runningStreams();
        if (streams > 0) {
            kept.add(new KeptBytes(
                    "running-add",
                    new KeptBytes.Amount(streams, "add", null, false),
                    "its blocks are still arriving",
                    null,
                    END_LEASES + " --force"));
        }
        kept.addAll(receipts(store));
        kept.addAll(unpinnedAdds(repo));
        if (repo.datastore() instanceof RecoveredBlocks.Source source) {
            kept.addAll(recovered(store, source.recovered()));
        }
        // This also covers an unpin that ended just after a collection had begun.
        if (store.count() > 0 && !store.garbage().isCollected()) {
            kept.add(new KeptBytes(
                    "garbage",
                    KeptBytes.Amount.UNKNOWN,
                    "blocks may have become garbage since the last complete collection began",
                    null,
                    "ipfs-cluster-ctl ipfs gc"));
        }
        return kept;
    }

    @Override
    public Map<Cid, String> keepers(List<Cid> roots) {
        NodeRepo repo = repos.get();
        Blockstore store = repo.blocks();
        store.pendingPins().expire();
        Set<Multihash> receipted = new HashSet<>();
        boolean receiptsAreReadable = store.receipts().markAll(block -> receipted.add(block.multihash()));
        Predicate<Cid> isHeld = block -> !receiptsAreReadable
                || receipted.contains(block.multihash())
                || store.holds().isHeld(block)
                || store.pendingPins().isPending(block)
                || store.isRecovered(block.multihash());
        Map<Cid, String> keepers = new HashMap<>();
        for (Cid root : roots) {
            if (store.recordedEntry(root.multihash()) != null) {
                keeper(repo, root, isHeld).ifPresent(reason -> keepers.put(root, reason));
            }
        }
        return keepers;
    }

    @Override
    public void purgeAtNextCollection() {
        repos.get().blocks().garbage().erased();
    }

    private static Optional<String> keeper(NodeRepo repo, Cid root, Predicate<Cid> isHeld) {
        Function<Cid, Optional<PinStore.Root>> pinOf =
                block -> repo.pins().index().findPin(block, any -> true);
        Optional<PinStore.Root> parent = pinOf.apply(root);
        if (parent.isPresent()) {
            return Optional.of("it is a part of the pin " + parent.get().cid());
        }
        AtomicBoolean found = new AtomicBoolean();
        Consumer<Cid> visitor = block -> found.set(found.get()
                || (isHeld.test(block)
                        && repo.blocks().recordedEntry(block.multihash()) != null
                        && pinOf.apply(block).isEmpty()));
        var unused = new PinScan(repo.blocks(), visitor).skippingRawBlocks().scan(new PinStore.Root(root, -1));
        return Optional.of("an upload, an add or a recovery holds its blocks, and \"ipfs kept\" shows how to end that")
                .filter(reason -> found.get());
    }

    private List<KeptBytes> leases(Blockstore store) {
        KeptTally tally = new KeptTally("lease", executors::nanoTime);
        Duration remaining = store.leases().measure(tally::add);
        return tally.report(
                "upload-lease",
                "an upload has found these blocks here, and does not send them",
                executors.clock().instant().plus(remaining),
                END_LEASES);
    }

    private List<KeptBytes> receipts(Blockstore store) {
        KeptTally tally = new KeptTally("receipt", executors::nanoTime);
        store.receipts().sizes().forEach(tally::add);
        return tally.report(
                "receipt", "this peer has acknowledged a write, and keeps it until its pin has taken over", null, "");
    }

    private List<KeptBytes> unpinnedAdds(NodeRepo repo) {
        PendingPinHolds holds = repo.blocks().pendingPins();
        KeptTally tally = new KeptTally("block", executors::nanoTime);
        tally.scan(holds.blocks(), hash -> {
            NodeRows.Entry entry = repo.blocks().recordedEntry(hash);
            if (entry != null
                    && repo.pins()
                            .index()
                            .findPin(Cid.v1(Cid.RAW, hash), root -> true)
                            .isEmpty()) {
                tally.add(entry.bytes());
            }
        });
        return tally.report(
                "unpinned-add",
                "the pin of an add may still follow",
                executors.clock().instant().plus(holds.remaining()),
                END_LEASES);
    }

    private List<KeptBytes> recovered(Blockstore store, RecoveredBlocks recovered) {
        String kind = "recovered-block";
        String reason = "its pin may have been lost with the index; restore all pins first";
        List<KeptBytes> kept = new ArrayList<>();
        long count = recovered.count();
        if (count > MAX_MEASURED) {
            kept.add(new KeptBytes(
                    kind, new KeptBytes.Amount(count, "block", null, false), reason, null, RELEASE_DISKS));
        } else if (count > 0) {
            KeptTally tally = new KeptTally("block", executors::nanoTime);
            tally.scan(Cursor.of(recovered.page(new byte[0], MAX_MEASURED)), key -> {
                NodeRows.Entry entry = store.recordedEntry(Multihash.ofBytes(key));
                tally.add(entry == null ? -1 : entry.bytes());
            });
            kept.addAll(tally.report(kind, reason, null, RELEASE_DISKS));
        }
        long setAside = recovered.setAsideBytes();
        if (setAside > 0) {
            kept.add(new KeptBytes(
                    "unidentified-data",
                    new KeptBytes.Amount(0, "block", setAside, false),
                    "a recovery could identify no block in it; restore all pins first",
                    null,
                    RELEASE_DISKS));
        }
        return kept;
    }
}
