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
package org.pinion.consensus.crdt.sync;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.common.BoundedMap;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.SnapshotMerge;
import org.pinion.consensus.crdt.support.FaultLog;
import org.pinion.consensus.crdt.support.FaultLog.Fault;
import org.pinion.consensus.crdt.transport.DagStream;
import org.pinion.consensus.crdt.transport.DagStreamClient;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches announced heads and then all their missing ancestors. The wanted nodes are listed in the datastore, so memory
 * use is constant for any DAG and a restart resumes the walk. Nodes are fetched concurrently, and a node's links are
 * requested before it is merged. Each announcing peer gets a fair share of the fetches. When many nodes are missing,
 * they are streamed from a peer that supports it. Confined to the lane.
 */
public final class DagFetcher {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(2);
    /** The first retry delay, so that a brief outage costs little. It doubles with each failed attempt. */
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

    /** A node that has not arrived within this time may have been pruned, so a snapshot is requested. */
    private static final Duration STUCK = Duration.ofSeconds(2);

    private static final int MAX_FETCHES = 128;
    private static final int MIN_FETCHES = 8;
    /** The target for the total size of the nodes in flight. */
    private static final long IN_FLIGHT_BYTES = 16L << 20;
    /** The limit on fetched bytes that wait to be merged. Nodes beyond it are dropped and fetched again. */
    private static final long MAX_WAITING_BYTES = 48L << 20;

    private static final int MAX_WAITING = 2048;
    private static final int MAX_FAILED = 4096;
    private static final int MAX_BAD = 4096;
    /** With more queued nodes than this, the peer counts as behind. */
    private static final int BEHIND_THRESHOLD = 1000;

    private final Lane lane;
    private final BlockExchange exchange;
    private final MergeTarget target;
    private final FaultLog faults;
    private final StreamCatchUp catchUp;
    private final SnapshotCatchUp transfer;
    private final Map<Multihash, Optional<PeerId>> fetching = new HashMap<>();
    /** The entries of {@link #fetching} that are not announced heads. */
    private final Map<Multihash, CompletableFuture<byte[]>> ancestorFetches = new HashMap<>();

    private Set<Multihash> fetchedBefore = Set.of();
    private @Nullable Cancellable stuckTimer;
    private final Map<Optional<PeerId>, Integer> shares = new HashMap<>();

    private final AnnouncedHeads announcedHeads;
    private final FairFetchQueue ancestors = new FairFetchQueue(MAX_WAITING, false);
    private final Set<Multihash> failed = new HashSet<>();
    private final Set<Multihash> bad = BoundedMap.newSet(MAX_BAD);
    /** Wanted nodes whose fetch has failed. */
    private final Set<Multihash> overdue = new HashSet<>();

    private volatile int missingCount;
    private volatile boolean behind;
    private final AtomicLong waitingBytes = new AtomicLong();
    private boolean moreInStore = true;
    /** The peer that last announced heads, which is the preferred source for their ancestors. */
    private @Nullable PeerId lastAuthor;

    private @Nullable Multihash lastFromStore;
    /** An estimate of the node size. It starts high, so that few nodes are requested before sizes are known. */
    private long nodeBytes = 1 << 20;

    private @Nullable Cancellable retry;
    private long retries;
    private int generation;

    public DagFetcher(
            Lane lane, BlockExchange exchange, DagStreamClient downloads, MergeTarget target, FaultLog faults) {
        this.lane = lane;
        this.exchange = exchange;
        this.target = target;
        this.faults = faults;
        announcedHeads = new AnnouncedHeads(faults);
        catchUp = new StreamCatchUp(lane, downloads, faults, new StreamMerger());
        transfer = new SnapshotCatchUp(downloads, faults, new SnapshotListener());
    }

    /** Handles the effects of a snapshot. */
    private final class SnapshotListener implements SnapshotCatchUp.Listener {
        @Override
        public SnapshotMerge begin(PeerId source) {
            return target.mergeSnapshot(source);
        }

        @Override
        public void changed(List<PinChange> changes) {
            target.changed(changes);
        }

        @Override
        public void ended(Replica replica) {
            failed.removeIf(replica::has);
            overdue.removeIf(replica::has);
            // Fetches of nodes that the snapshot covered would occupy their slots until they time out.
            ancestorFetches.entrySet().stream()
                    .filter(fetch -> replica.has(fetch.getKey()))
                    .map(Map.Entry::getValue)
                    .toList()
                    .forEach(fetch -> fetch.cancel(false));
            retry();
        }
    }

    private void watchForStuck() {
        if (stuckTimer == null) {
            stuckTimer = lane.schedule(STUCK, () -> {
                stuckTimer = null;
                List<Cid> stuck = ancestorFetches.keySet().stream()
                        .filter(fetchedBefore::contains)
                        .map(DagNode::cidOf)
                        .toList();
                fetchedBefore = Set.copyOf(ancestorFetches.keySet());
                transfer.request(target.replica(), stuck, Optional.ofNullable(lastAuthor));
                if (!ancestorFetches.isEmpty()) {
                    watchForStuck();
                }
            });
        }
    }

    /** Merges streamed nodes. */
    private final class StreamMerger implements StreamCatchUp.Merger {
        @Override
        public boolean merge(Replica replica, DagNode node) {
            try {
                target.merge(node, null);
                exchange.haveNewBlock(node.cid());
                overdue.remove(node.hash());
                return true;
            } catch (RuntimeException e) {
                faults.writeFailed("node " + node.cid(), e);
                failed(replica, node.cid());
                return false;
            }
        }

        @Override
        public void streamEnded() {
            ancestors.clear();
            moreInStore = true;
            lastFromStore = null;
            Replica replica = target.replica();
            if (replica != null) {
                // The stream may have ended at nodes that the peer has pruned.
                transfer.request(
                        replica, replica.wanted(DagStream.MAX_NAMED, null, Set.of()), Optional.ofNullable(lastAuthor));
            }
            pump();
        }
    }

    /** Resets all state for a new datastore and resumes with its wanted nodes. */
    public void restart() {
        generation++;
        fetching.clear();
        ancestorFetches.clear();
        shares.clear();
        transfer.stop();
        announcedHeads.clear();
        ancestors.clear();
        bad.clear();
        overdue.clear();
        Replica replica = target.replica();
        catchUp.restart(replica != null && replica.heads().isEmpty());
        retry();
    }

    /** Handles the heads that a peer announced. */
    public void announced(PeerId author, List<Cid> heads) {
        Replica replica = target.replica();
        if (replica == null) {
            return;
        }
        lastAuthor = author;
        Optional<PeerId> origin = Optional.of(author);
        List<Cid> unknown = new ArrayList<>();
        for (Cid head : heads) {
            Multihash block = head.multihash();
            if (fetching.containsKey(block) || bad.contains(block) || replica.has(block)) {
                continue;
            }
            // An announcement shows that the node is available again.
            boolean known = failed.remove(block) || replica.isWanted(block);
            if (known) {
                moreInStore |= !ancestors.add(head, origin);
            } else {
                unknown.add(head);
            }
        }
        announcedHeads.add(author, unknown, heads.size());
        pump();
    }

    /** Retries the nodes whose fetch failed. */
    public void retry() {
        failed.clear();
        catchUp.retry();
        transfer.retry();
        moreInStore = true;
        lastFromStore = null;
        pump();
    }

    /** Returns the number of nodes that are known to be missing so far. Thread-safe. */
    public int missingCount() {
        return missingCount;
    }

    /** Returns true if changes from other peers are overdue. Thread-safe. */
    public boolean isBehind() {
        return behind;
    }

    private void pump() {
        fetchMore();
        missingCount = fetching.size() + ancestors.size() + failed.size();
        behind = !overdue.isEmpty()
                || catchUp.isRunning()
                || transfer.isRunning()
                || ancestors.size() > BEHIND_THRESHOLD;
    }

    private void fetchMore() {
        Replica replica = target.replica();
        if (replica == null) {
            return;
        }
        catchUp.tryStart(target::replica, Optional.ofNullable(lastAuthor));
        while (fetching.size() < maxFetches()) {
            FairFetchQueue.Entry next = announcedHeads.poll(this::hasRoom);
            boolean announced = next != null;
            if (next == null && !catchUp.isRunning()) {
                next = nextBelow(replica);
            }
            if (next == null) {
                if (fetching.isEmpty() && !catchUp.isRunning() && !moreInStore && ancestors.isEmpty()) {
                    catchUp.caughtUp();
                }
                return;
            }
            Multihash block = next.cid().multihash();
            if (!fetching.containsKey(block) && !replica.has(block)) {
                fetch(next, announced);
            }
        }
    }

    private int maxFetches() {
        return (int) Math.max(MIN_FETCHES, Math.min(MAX_FETCHES, IN_FLIGHT_BYTES / nodeBytes));
    }

    /** No origin may use more fetch slots than remain free for the others. */
    private boolean hasRoom(Optional<PeerId> origin) {
        return shares.getOrDefault(origin, 0) < maxFetches() - fetching.size();
    }

    private FairFetchQueue.@Nullable Entry nextBelow(Replica replica) {
        if (ancestors.isEmpty() && moreInStore && failed.size() < MAX_FAILED) {
            Set<Multihash> except = new HashSet<>(fetching.keySet());
            except.addAll(failed);
            except.addAll(bad);
            List<Cid> wanted = replica.wanted(MAX_WAITING, lastFromStore, except);
            wanted.forEach(cid -> ancestors.add(cid, Optional.empty()));
            moreInStore = wanted.size() == MAX_WAITING;
            lastFromStore = moreInStore ? wanted.get(MAX_WAITING - 1).multihash() : null;
        }
        return ancestors.poll(this::hasRoom);
    }

    private void fetch(FairFetchQueue.Entry node, boolean announced) {
        int started = generation;
        fetching.put(node.cid().multihash(), node.origin());
        shares.merge(node.origin(), 1, Integer::sum);
        // The announcing peer has the head. Ancestors are on many peers and are requested from all of them.
        CompletableFuture<byte[]> block = announced && node.origin().isPresent()
                ? exchange.get(node.cid(), FETCH_TIMEOUT, node.origin().get())
                : exchange.get(node.cid(), FETCH_TIMEOUT);
        if (!announced) {
            ancestorFetches.put(node.cid().multihash(), block);
            watchForStuck();
        }
        block.whenComplete((bytes, failure) -> {
            int size = bytes == null ? 0 : bytes.length;
            boolean room = waitingBytes.addAndGet(size) <= MAX_WAITING_BYTES;
            // Bytes over the limit must not be held by a queued task.
            byte[] kept = room ? bytes : null;
            try {
                lane.execute(() -> {
                    waitingBytes.addAndGet(-size);
                    if (started == generation) {
                        arrived(node, announced, kept, room ? String.valueOf(failure) : "the merge buffer is full");
                    }
                });
            } catch (RejectedExecutionException e) {
                waitingBytes.addAndGet(-size);
                LOG.debug("dropped node {}: {}", node.cid(), e.getMessage());
            }
        });
    }

    private void arrived(FairFetchQueue.Entry node, boolean announced, byte @Nullable [] bytes, String failure) {
        fetching.remove(node.cid().multihash());
        ancestorFetches.remove(node.cid().multihash());
        shares.computeIfPresent(node.origin(), (origin, share) -> share == 1 ? null : Integer.valueOf(share - 1));
        Replica replica = target.replica();
        if (replica == null) {
            return;
        }
        if (bytes == null) {
            LOG.debug("could not fetch node {}: {}", node.cid(), failure);
            failed(replica, node.cid());
        } else {
            // A decaying maximum.
            nodeBytes = Math.max(bytes.length, nodeBytes - nodeBytes / 16);
            merge(replica, node, bytes, announced);
        }
        pump();
    }

    private void merge(Replica replica, FairFetchQueue.Entry entry, byte[] bytes, boolean announced) {
        Cid cid = entry.cid();
        DagNode node;
        try {
            node = DagNode.parse(cid.multihash(), bytes);
        } catch (IllegalArgumentException e) {
            bad.add(cid.multihash());
            faults.peerFault(entry.origin(), Fault.NODE, cid + ": " + e.getMessage());
            return;
        }
        try {
            for (Cid next : replica.missing(node)) {
                moreInStore |= !ancestors.add(next, entry.origin());
            }
            if (!catchUp.isPossible(entry.origin())) {
                pump(); // Fetch the links while this node is being merged.
            }
            target.merge(node, announced ? entry.origin().orElseThrow() : null);
            exchange.haveNewBlock(cid);
            if (overdue.remove(cid.multihash())) {
                retries = 0;
            }
            if (!announced) {
                catchUp.walked();
            }
        } catch (RuntimeException e) {
            faults.writeFailed("node " + cid, e);
            failed(replica, cid);
        }
    }

    /** Schedules a retry for a wanted node. A head needs none, because it will be announced again. */
    private void failed(Replica replica, Cid node) {
        if (!replica.isWanted(node.multihash())) {
            return;
        }
        failed.add(node.multihash());
        if (overdue.size() < MAX_FAILED) {
            overdue.add(node.multihash());
        }
        if (retry == null) {
            retry = lane.schedule(new Backoff(FIRST_BACKOFF, target.retryAfter()).after(retries + 1), () -> {
                retry = null;
                retries++;
                retry();
            });
        }
    }
}
