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

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.dag.walk.DagStep;
import org.pinion.ipld.dag.walk.DagTraversal;
import org.pinion.ipld.dag.walk.DagWalkException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Walks the local blocks of pins in bounded memory, without writing marks, and continues past any defect. A complete
 * sub-DAG that several pins share is walked once. For one thread.
 */
public final class PinScan {
    private static final int MAX_NAMED = 100;

    private final Blockstore store;
    private final Consumer<Cid> visitor;
    private boolean readsAll;
    private boolean skipsRaw;
    private Set<Multihash> foundDamaged = Set.of();
    private Function<Cid, byte @Nullable []> fetcher = cid -> null;
    private VisitedNodes visited = new VisitedNodes();

    private final Set<Cid> damaged = new LinkedHashSet<>();
    private @Nullable Cid opaque;
    private @Nullable String oddity;
    private @Nullable String codecFault;

    /**
     * The findings for one pin.
     *
     * @param damaged the first of its corrupt or missing blocks
     * @param opaque a block whose links could not be followed, so that the pin may have blocks that were not visited
     * @param oddity why the pin could not be created today, although nothing is damaged
     * @param codecFault why a block is opaque, if the codec of a bundle is missing or fails
     */
    public record Result(
            List<Cid> damaged,
            @Nullable Cid opaque,
            @Nullable String oddity,
            @Nullable String codecFault) {}

    /**
     * Creates a scan.
     *
     * @param visitor receives every block of a pin, present or not, at least once; an exception from it ends the walk
     */
    public PinScan(Blockstore store, Consumer<Cid> visitor) {
        this.store = store;
        this.visitor = visitor;
    }

    /** Compares every block with its hash. Otherwise only blocks with links are read. */
    public PinScan readingAll(boolean all) {
        readsAll = all;
        return this;
    }

    /** Visits raw blocks without checking that they exist, which saves a read for each. They have no links. */
    public PinScan skippingRawBlocks() {
        skipsRaw = true;
        return this;
    }

    /** Reports these blocks as damaged whether or not they have been repaired since. */
    PinScan reporting(Set<Multihash> blocks) {
        foundDamaged = blocks;
        return this;
    }

    /** Sets the source of damaged blocks whose links are needed; the function returns null on failure. */
    public PinScan fetching(Function<Cid, byte @Nullable []> from) {
        fetcher = from;
        return this;
    }

    Consumer<Cid> visitor() {
        return visitor;
    }

    public Result scan(Root root) {
        damaged.clear();
        opaque = null;
        oddity = null;
        codecFault = null;
        DagTraversal<DagStep> traversal =
                DagTraversal.reloading(at -> at.children(links(at.cid(), store.get(at.cid()))));
        for (DagStep step = new DagStep(root.cid(), root.depth(), 0); step != null; step = traversal.next()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "the walk of pin " + root.cid() + " was interrupted");
            }
            visitor.accept(step.cid());
            if (step.level() == DagLinks.MAX_DEPTH) {
                oddity = "it is deeper than the limit of " + DagLinks.MAX_DEPTH + " levels";
            }
            List<Cid> children = visit(step);
            try {
                traversal.enter(step, step.children(children));
            } catch (DagWalkException tooManyBranches) {
                opaque = step.cid();
            }
        }
        if (!damaged.isEmpty() || opaque != null) {
            // the next pin may skip only what is known to be complete
            visited = new VisitedNodes();
        }
        return new Result(List.copyOf(damaged), opaque, oddity, codecFault);
    }

    /** Returns the links to follow. */
    private List<Cid> visit(DagStep step) {
        Cid cid = step.cid();
        if (skipsRaw && cid.codec() == Cid.RAW) {
            return List.of();
        }
        Multihash hash = cid.multihash();
        boolean descends = step.depth() != 0 && cid.codec() != Cid.RAW;
        if (hash.code() == Multihash.IDENTITY) {
            return descends && visited.add(cid, step.depth()) ? links(cid, hash.digest()) : List.of();
        }
        Entry entry = store.recordedEntry(hash);
        descends &= entry == null || entry.mayLink(cid);
        if ((descends || readsAll) && !visited.add(cid, step.depth())) {
            return List.of();
        }
        byte[] data = readsAll ? store.verify(hash) : descends ? store.get(cid) : null;
        boolean unreadable = readsAll ? data == null : store.damage().hasBlock(hash);
        if (entry == null || unreadable || foundDamaged.contains(hash)) {
            damaged(cid);
        }
        return descends ? links(cid, data) : List.of();
    }

    private List<Cid> links(Cid cid, byte @Nullable [] local) {
        byte[] data = local;
        if (data == null) {
            damaged(cid);
            data = fetcher.apply(cid);
        }
        if (data == null) {
            opaque = cid;
            return List.of();
        }
        try {
            return DagLinks.of(cid, data);
        } catch (IllegalArgumentException undecodable) {
            String reason = "the links of its block " + cid + " cannot be decoded: " + undecodable.getMessage();
            if (CodecRegistry.isBuiltIn(cid.codec())) {
                // pinning cannot follow these links either, so the pin has never held anything below them
                oddity = reason;
            } else {
                // the pin may have been made while the codec's bundle, or a working version of it, was installed
                opaque = cid;
                codecFault = reason;
            }
            return List.of();
        }
    }

    private void damaged(Cid cid) {
        if (damaged.size() < MAX_NAMED) {
            damaged.add(cid);
        }
    }
}
