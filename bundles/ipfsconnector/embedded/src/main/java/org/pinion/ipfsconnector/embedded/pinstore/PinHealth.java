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

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.ipfsconnector.IpfsConnector.IpfsPin;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodePinIndex.Totals;

/** Decides which pins count as complete, and records the findings of scans. Thread-safe; methods block on disk I/O. */
public final class PinHealth {
    public static final String UNREADABLE_PINS = "records of the IPFS node's pins are corrupt";

    /** The maximum number of blocks that a status request walks while damage is unlocated. */
    private static final int MAX_STATUS_BLOCKS = 20_000;

    private static final int MAX_REPORTED_PINS = 10;
    private static final int MAX_SUBTRACTED_PINS = 10_000;

    private final Blockstore blocks;
    private final PinStore pins;
    private final DamageRegistry damage;
    private final InstantSource clock;
    private final SharedSubtrees subtrees;
    private final Map<Cid, Problem> unsupportedPins = new ConcurrentHashMap<>();
    private final Map<Cid, Problem> codecFaults = new ConcurrentHashMap<>();
    private volatile @Nullable Instant unreadableSince;

    public PinHealth(Blockstore blocks, PinStore pins, InstantSource clock) {
        this.blocks = blocks;
        this.pins = pins;
        this.damage = blocks.damage();
        this.clock = clock;
        subtrees = new SharedSubtrees(blocks, pins);
    }

    /**
     * Returns the pin status of a CID; a damaged pin is unpinned. Other peers delete their copies based on this result.
     *
     * @throws ClusterException {@code UNAVAILABLE} for a large pin, or one whose codec is missing, while it is unknown
     *     whether damage affects it
     */
    public IpfsPinStatus status(Cid cid, int wantedDepth) {
        IpfsPinStatus status = pins.status(cid, wantedDepth);
        if (status == IpfsPinStatus.UNPINNED || isDamaged(cid, false, MAX_STATUS_BLOCKS)) {
            return IpfsPinStatus.UNPINNED;
        }
        pins.awaitDurable(cid);
        return status;
    }

    public BlockIndex index() {
        return pins.index();
    }

    public SharedSubtrees subtrees() {
        return subtrees;
    }

    /** Starts the scans for a sweep. It reads all pin records; an exception from {@code check} ends that. */
    public PinnedRanges pinnedRanges(Runnable check) {
        return new PinnedRanges(blocks.datastore(), pins.list(), blocks.count(), check);
    }

    /** Whether a failed disk or a missing file may be all that keeps a CID from being pinned. */
    public boolean isUnavailable(Cid cid) {
        if (damage.disks().revision() == 0) {
            return false;
        }

        return damage.disks().hasLost(cid.multihash())
                || (isDamaged(cid, false, MAX_STATUS_BLOCKS)
                        && (!damage.suggestsCorruption() || damage.disks().hasLostAny()));
    }

    /** The pins of those kinds that are not known to be damaged. */
    public Cursor<IpfsPin> list(Set<IpfsPinStatus> kinds) {
        return pins.list(kinds).filter(pin -> !damage.hasPin(pin.cid()));
    }

    /** The totals of the pins that are not known to be damaged; empty if they are unknown. */
    public Optional<Totals> totals() {
        Totals damaged = PinTally.ZERO;
        for (Cid root = damage.pinAfter(null); root != null; root = damage.pinAfter(root)) {
            damaged = PinTally.plus(damaged, PinTally.of(root, pins.depth(root)));
            if (damaged.pins() > MAX_SUBTRACTED_PINS) {
                return Optional.empty();
            }
        }
        Totals omitted = damaged;
        return pins.tally().get().map(all -> PinTally.minus(all, omitted));
    }

    /** Whether a pin needs repair. It is walked if it is {@code suspect} or if damage is unlocated. */
    public boolean isDamaged(Cid cid, boolean suspect) {
        return isDamaged(cid, suspect, Long.MAX_VALUE);
    }

    private boolean isDamaged(Cid cid, boolean suspect, long maxBlocks) {
        // in this order: an audit records the pin before it ends
        boolean uncertain = suspect || damage.isUnlocated();
        if (damage.hasPin(cid)) {
            return true;
        }
        Integer depth = uncertain ? pins.depth(cid) : null;
        if (depth == null) {
            return false;
        }
        AtomicLong left = new AtomicLong(maxBlocks);
        PinScan scan = new PinScan(blocks, block -> {
            if (left.decrementAndGet() < 0) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the IPFS node has damaged blocks and is still checking whether " + cid
                                + " needs them; try again later");
            }
        });
        PinScan.Result result = scan(scan, new Root(cid, depth));
        if (result.damaged().isEmpty() && result.codecFault() != null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the IPFS node has damaged blocks and cannot check whether " + cid + " needs them, because "
                            + result.codecFault() + "; install a working bundle with that codec");
        }
        return !result.damaged().isEmpty();
    }

    /** Walks a pin and records its defects. */
    public PinScan.Result scan(PinScan scan, Root root) {
        PinScan.Result result = scan.scan(root);
        if (!result.damaged().isEmpty()) {
            ifStillPinned(root, () -> damage.addPin(root.cid(), result.damaged().get(0)));
        }
        recordCodecFault(root, result);
        String oddity = result.oddity();
        if (oddity != null && unsupportedPins.size() < MAX_REPORTED_PINS) {
            String text = "pin " + root.cid() + " cannot be exported, or fetched by another peer: " + oddity
                    + "; its blocks are kept; pin its parts instead";
            ifStillPinned(
                    root,
                    () -> unsupportedPins.putIfAbsent(
                            root.cid(), new Problem("ipfs-pin-unsupported", text, clock.instant())));
        }
        return result;
    }

    private void recordCodecFault(Root root, PinScan.Result result) {
        if (result.codecFault() == null) {
            codecFaults.remove(root.cid());
        } else if (codecFaults.size() < MAX_REPORTED_PINS) {
            String text = "pin " + root.cid() + " cannot be checked, so garbage collection removes nothing: "
                    + result.codecFault() + "; install a working bundle with that codec, then run \"ipfs gc\"";
            Problem problem = new Problem("ipfs-codec-missing", text, clock.instant());
            ifStillPinned(root, () -> codecFaults.putIfAbsent(root.cid(), problem));
        }
    }

    /** Walks every pin and records its defects; returns false if pin records were unreadable. */
    public boolean scanAll(PinScan scan, BiConsumer<Root, PinScan.Result> results) {
        AtomicBoolean unreadable = new AtomicBoolean();
        pins.list(() -> unreadable.set(true)).forEach(root -> results.accept(root, scanBelowDamage(scan, root)));
        if (!unreadable.get()) {
            unreadableSince = null;
        } else if (unreadableSince == null) {
            unreadableSince = clock.instant();
        }
        return !unreadable.get();
    }

    /** Takes the blocks below an unreadable one from the pin's list, which was completed atomically with the pin. */
    private PinScan.Result scanBelowDamage(PinScan scan, Root root) {
        PinScan.Result result = scan(scan, root);
        boolean isListed = result.opaque() != null
                && result.codecFault() == null
                && pins.index().forEachBlock(root.cid(), block -> {
                    scan.visitor().accept(block);
                    return true;
                });
        return isListed ? new PinScan.Result(result.damaged(), null, result.oddity(), null) : result;
    }

    /** Records the pins of all damaged blocks by looking them up. Returns false if there may be others, which {@link #scanAll} finds. */
    public boolean locateDamage() {
        AtomicBoolean complete = new AtomicBoolean(true);
        damage.forEachBlock(hash -> {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException();
            }
            if (!pins.index()
                    .forEachPin(
                            hash,
                            root -> ifStillPinned(root, () -> damage.addPin(root.cid(), Cid.v1(Cid.RAW, hash))))) {
                complete.set(false);
            }
        });
        return complete.get();
    }

    /** Records that a check that began in the given {@link org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry#epoch} read every block of the pin. */
    public void repaired(Root root, long checkedIn) {
        ifStillPinned(root, () -> damage.pinRepaired(root.cid(), checkedIn));
    }

    /** A walk can outlast its pin, whose blocks may then have been collected. */
    private void ifStillPinned(Root root, Runnable action) {
        pins.locked(root.cid(), () -> {
            if (Integer.valueOf(root.depth()).equals(pins.depth(root.cid()))) {
                action.run();
            }
        });
    }

    /** Drops the findings about a CID that is no longer pinned. */
    public void forgetIfUnpinned(Cid cid) {
        if (!damage.hasPin(cid) && !unsupportedPins.containsKey(cid) && !codecFaults.containsKey(cid)) {
            return;
        }
        pins.locked(cid, () -> {
            if (pins.depth(cid) == null) {
                damage.forgetPin(cid);
                unsupportedPins.remove(cid);
                codecFaults.remove(cid);
            }
        });
    }

    /** Whether a problem stands that only {@link #scanAll} ends. Never blocks. */
    public boolean needsWalk() {
        return unreadableSince != null || !codecFaults.isEmpty();
    }

    /** The problems of damaged, unsupported and unreadable pins. Never blocks. */
    public List<Problem> problems() {
        List<Problem> all = new ArrayList<>(damage.problems());
        unsupportedPins.values().stream()
                .min(Comparator.comparing(Problem::since))
                .ifPresent(all::add);
        codecFaults.values().stream().min(Comparator.comparing(Problem::since)).ifPresent(all::add);
        Instant since = unreadableSince;
        if (since != null) {
            all.add(new Problem(
                    "ipfs-pins-unreadable",
                    UNREADABLE_PINS
                            + ", so garbage collection removes nothing; check this disk. If \"recover\" does not"
                            + " end this, stop the peer and run \"ipfs-cluster-service salvage\"",
                    since));
        }
        return all;
    }
}
