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
package org.pinion.itests.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoGc;
import org.pinion.spi.RepoStat;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.ipfsconnector.internal.StoredBlock;
import org.pinion.spi.ipfsconnector.internal.UnavailableCopies;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.internal.CopyStore;
import org.pinion.toolkit.internal.NodeReceipts;
import org.pinion.toolkit.internal.ReceiptPinning;
import org.pinion.toolkit.internal.TrashAnchor;

/** An IPFS node that collects garbage at once, so that a wrong unpin always costs the copy. It survives restarts of its peer. */
public final class SimulatedNode
        implements IpfsConnector, IpfsRepo, IpfsBlocks, IpfsScrub, PinMeter, ReceiptPinning, UnavailableCopies {
    private static final Duration PIN_TIMEOUT = Duration.ofSeconds(10);

    /** The content of which it has all blocks, pinned or just added. */
    public final Set<Cid> copies = new TreeSet<>();

    public final Map<Cid, IpfsPinStatus> pins = new TreeMap<>();

    /** The running fetches, with the bytes that each has reached. */
    public final Map<Cid, Long> fetching = new TreeMap<>();

    public boolean up = true;
    public long capacityBytes = 1L << 40;
    public Duration fetchTime = Duration.ofMillis(500);

    /** The error of every fetch; empty if they succeed. */
    public String failure = "";

    /** The space that is used beside the copies. */
    public long otherBytes;

    public int measurements;
    public int fetches;

    /** The copies that are on a failed disk. */
    public final Set<Cid> unavailable = new TreeSet<>();

    /** Whether its peer's next start issues receipts. A node of Kubo or of an earlier release does not. */
    public boolean issuesReceipts = true;

    public final SimulatedReceipts receipts;

    private final SimulatedPeer peer;
    private final SimulatedContent content;

    SimulatedNode(SimulatedPeer peer) {
        this.peer = peer;
        content = peer.cluster.content;
        receipts = new SimulatedReceipts(peer, this);
    }

    /** The content that a pin of a CID keeps. */
    static Cid rootOf(Cid cid) {
        return TrashAnchor.rootOf(cid).orElse(cid);
    }

    private boolean isPinnedWhole(Cid root) {
        return pins.get(root) == IpfsPinStatus.RECURSIVE
                || pins.containsKey(TrashAnchor.of(root).cid());
    }

    boolean has(Pin pin) {
        return copies.contains(rootOf(pin.cid()))
                || (pin.maxDepth() == 0 && (pins.containsKey(pin.cid()) || receipts.hasRoot(pin.cid())));
    }

    public long usedBytes() {
        return otherBytes + content.distinctBytes(copies.stream());
    }

    void checkUp() {
        if (!up) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the IPFS node does not respond");
        }
    }

    private <T> CompletableFuture<T> respond(Supplier<T> response) {
        return CompletableFuture.supplyAsync(
                () -> {
                    checkUp();
                    return response.get();
                },
                Runnable::run);
    }

    @Override
    public CompletableFuture<IpfsId> id() {
        return respond(() -> new IpfsId(TrackerFakes.peer(100 + peer.index), List.of(), ""));
    }

    @Override
    public CompletableFuture<Void> pin(Pin pin) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (!has(pin)) {
            fetches++;
            fetching.put(pin.cid(), 0L);
            done.whenComplete((pinned, error) -> fetching.remove(pin.cid()));
        }
        fetch(pin, done, peer.cluster.now().plus(PIN_TIMEOUT));
        return done;
    }

    @Override
    public Set<Cid> pinReceived(List<DerivedPin> received) {
        Set<Cid> pinned = new HashSet<>();
        for (DerivedPin one : received) {
            Cid cid = one.pin().cid();
            CopyStore.Receipt receipt = new CopyStore.Receipt(one.receipt(), cid);
            if (up
                    && !peer.diskFull
                    && receipts.list().containsKey(receipt)
                    && copies.contains(cid)
                    && !unavailable.contains(cid)
                    && pins.get(cid) != IpfsPinStatus.DIRECT) {
                pins.put(cid, IpfsPinStatus.RECURSIVE);
                receipts.settle(Map.of(receipt, NodeReceipts.State.COMMITTED));
                receipts.release(List.of(receipt));
                pinned.add(cid);
            }
        }
        return pinned;
    }

    private void fetch(Pin pin, CompletableFuture<Void> done, Instant deadline) {
        peer.process().schedule(has(pin) ? Duration.ofMillis(1) : fetchTime, () -> {
            if (done.isDone()) {
                return;
            }
            String error = obstacle(pin);
            if (error.isEmpty() && (has(pin) || content.canFetch(peer, pin))) {
                if (pin.maxDepth() != 0) {
                    copies.add(rootOf(pin.cid()));
                }
                pins.put(pin.cid(), pin.maxDepth() == 0 ? IpfsPinStatus.DIRECT : IpfsPinStatus.RECURSIVE);
                done.complete(null);
            } else if (error.isEmpty() && peer.cluster.now().isBefore(deadline)) {
                fetch(pin, done, deadline);
            } else {
                content.beforeLoss.accept(peer, pin.cid());
                done.completeExceptionally(
                        new ClusterException(ErrorCode.INTERNAL, error.isEmpty() ? "timeout" : error));
            }
        });
    }

    private String obstacle(Pin pin) {
        if (!up) {
            return "the IPFS node does not respond";
        }
        if (has(pin)) {
            return pin.maxDepth() == 0 && pins.get(pin.cid()) == IpfsPinStatus.RECURSIVE
                    ? "already pinned recursively"
                    : "";
        }
        return hasRoomFor(pin.cid()) ? failure : "disk full";
    }

    boolean hasRoomFor(Cid cid) {
        return !peer.diskFull
                && otherBytes + content.distinctBytes(Stream.concat(copies.stream(), Stream.of(cid))) <= capacityBytes;
    }

    void delete(Cid cid) {
        if (copies.remove(cid) && !peer.isOutsider && !peer.cluster.former.contains(peer)) {
            peer.cluster.loop.schedule(Duration.ZERO, () -> content.onDeletion.accept(cid));
        }
    }

    @Override
    public CompletableFuture<Void> unpin(Cid cid) {
        return respond(() -> {
            if (pins.containsKey(cid)) {
                content.beforeLoss.accept(peer, cid);
            }
            Cid root = rootOf(cid);
            if (pins.remove(cid) != null && !isPinnedWhole(root) && !receipts.spares(root)) {
                delete(root);
            }
            return null;
        });
    }

    @Override
    public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin) {
        content.onCheck.accept(peer, pin.cid());
        return respond(() -> pins.getOrDefault(pin.cid(), IpfsPinStatus.UNPINNED));
    }

    @Override
    public Cursor<IpfsConnector.IpfsPin> pins(Set<IpfsPinStatus> kinds) {
        checkUp();
        return Cursor.of(pins.entrySet().stream()
                .filter(pin -> kinds.contains(pin.getValue()))
                .map(pin -> new IpfsConnector.IpfsPin(pin.getKey(), pin.getValue()))
                .toList());
    }

    @Override
    public CompletableFuture<RepoStat> stat() {
        return respond(() -> new RepoStat(peer.diskFull ? capacityBytes : usedBytes(), capacityBytes));
    }

    @Override
    public Cursor<RepoGc.Removed> collectGarbage() {
        copies.removeIf(cid -> !isPinnedWhole(cid) && !receipts.has(cid));
        return Cursor.empty();
    }

    @Override
    public CompletableFuture<Void> putBlocks(Cursor<Block> blocks) {
        return respond(() -> {
            SimulatedCluster.drain(blocks).forEach(block -> content.blocks.put(block.cid(), block.data()));
            return null;
        });
    }

    @Override
    public CompletableFuture<byte[]> getBlock(Cid cid) {
        return respond(() -> Optional.ofNullable(content.blocks.get(cid))
                .orElseThrow(() -> new ClusterException(ErrorCode.TIMEOUT, "nobody has " + cid)));
    }

    @Override
    public StoredBlock readStored(Cid block) {
        if (copies.contains(block)) {
            return StoredBlock.intact(content.blocks.getOrDefault(block, new byte[0]));
        }
        boolean isFile = copies.stream()
                .flatMap(root -> content.files(root).stream())
                .anyMatch(file -> file.cid().equals(block));
        return isFile ? StoredBlock.intact(new byte[0]) : StoredBlock.MISSING;
    }

    @Override
    public OptionalInt pinnedDepth(Pin pin) {
        return pins.containsKey(pin.cid()) ? OptionalInt.of(pin.maxDepth()) : OptionalInt.empty();
    }

    @Override
    public void repairBlock(Cid root, Cid block, byte[] goodCopy) {}

    @Override
    public CompletableFuture<Long> measure(Pin pin) {
        measurements++;
        return respond(() -> pin.maxDepth() == 0 ? SimulatedContent.ROOT_BYTES : content.size(pin.cid()));
    }

    @Override
    public Map<Cid, Long> fetchedBytes() {
        return new TreeMap<>(fetching);
    }

    @Override
    public CompletableFuture<Boolean> isUnavailable(Cid root) {
        return respond(() -> unavailable.contains(root));
    }
}
