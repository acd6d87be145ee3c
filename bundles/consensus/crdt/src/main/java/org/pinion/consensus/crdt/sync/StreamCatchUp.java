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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.support.FaultLog;
import org.pinion.consensus.crdt.support.FaultLog.Fault;
import org.pinion.consensus.crdt.transport.DagStream;
import org.pinion.consensus.crdt.transport.DagStreamClient;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the DAG is fetched as a stream, and from which peer. A stream is used when many nodes are missing and a
 * trusted peer supports the protocol. Only wanted nodes are merged. A peer that sends other nodes or stalls is
 * excluded, and the remaining nodes are fetched one by one. Confined to the lane.
 */
final class StreamCatchUp {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    /**
     * How many nodes below the heads are fetched one by one before a stream is tried. An empty replica does not wait.
     */
    static final int NODES_BEFORE_STREAMING = 16;
    /** The limit on unwanted nodes in a stream. Some are expected when a branch is already partly stored. */
    static final int MAX_UNWANTED = 256;

    private static final Duration CHECK = Duration.ofSeconds(3);
    private static final int MIN_NODES_PER_CHECK = 32;
    private static final long MIN_BYTES_PER_CHECK = 128 * 1024;
    private static final int WORTH_ASKING_AGAIN = 64;

    private final Lane lane;
    private final DagStreamClient downloads;
    private final FaultLog faults;
    private final Merger owner;
    private final Set<PeerId> excluded = new HashSet<>();
    private @Nullable OpenStream running;
    private int walked;
    /** The value of {@link #walked} at which the next search for a source is allowed. */
    private int nextSearchAt;
    /** The replica was empty at the start, so the whole DAG has to be fetched. */
    private boolean startedEmpty;

    /** Merges the nodes of a stream. */
    interface Merger {
        /** Merges a wanted node; returns false if that failed. */
        boolean merge(Replica replica, DagNode node);

        /** Called when the stream has ended. The nodes that are still wanted are listed in the datastore. */
        void streamEnded();
    }

    StreamCatchUp(Lane lane, DagStreamClient downloads, FaultLog faults, Merger owner) {
        this.lane = lane;
        this.downloads = downloads;
        this.faults = faults;
        this.owner = owner;
    }

    /** Returns true while a stream is open. */
    boolean isRunning() {
        return running != null;
    }

    /** Resets the state for a new datastore, which may be empty. */
    void restart(boolean empty) {
        stop();
        excluded.clear();
        caughtUp();
        startedEmpty = empty;
    }

    /** Makes excluded peers eligible again. */
    void retry() {
        excluded.clear();
        nextSearchAt = 0;
    }

    /** Counts a merged node below a head. */
    void walked() {
        walked++;
    }

    /** Resets the counters when no more nodes are wanted. */
    void caughtUp() {
        walked = 0;
        nextSearchAt = 0;
    }

    /** Returns true if a stream is open or could be opened now. */
    boolean isPossible(Optional<PeerId> likely) {
        return running != null || source(likely).isPresent();
    }

    /** Picks a source if a stream is worthwhile. Scanning all connections for every node would be too expensive. */
    private Optional<PeerId> source(Optional<PeerId> likely) {
        if (walked < NODES_BEFORE_STREAMING ? !startedEmpty : walked < nextSearchAt) {
            return Optional.empty();
        }
        Optional<PeerId> found = downloads.source(DagStreamClient.NODES, likely, excluded);
        nextSearchAt = found.isPresent() ? 0 : walked + NODES_BEFORE_STREAMING;
        return found;
    }

    /** Opens a stream if that is possible and worthwhile. */
    void tryStart(Supplier<@Nullable Replica> replicas, Optional<PeerId> likely) {
        Replica replica = replicas.get();
        if (replica == null || running != null) {
            return;
        }
        Optional<PeerId> source = source(likely);
        if (source.isEmpty()) {
            return;
        }
        List<Cid> wanted = replica.wanted(DagStream.MAX_NAMED, null, Set.of());
        if (wanted.isEmpty()) {
            return;
        }
        List<Cid> heads = replica.heads().cids();
        List<Cid> here = heads.subList(0, Math.min(heads.size(), DagStream.MAX_NAMED));
        startedEmpty = false;
        OpenStream started = new OpenStream(source.get(), replicas);
        running = started;
        started.checkTimer = lane.schedule(CHECK, started::check);
        started.download =
                downloads.start(source.get(), DagStreamClient.NODES, new DagStream.Request(wanted, here), started);
    }

    private void stop() {
        OpenStream now = running;
        running = null;
        if (now != null) {
            now.close();
        }
    }

    /** The state of one open stream. */
    private final class OpenStream implements DagStreamClient.Receiver<DagNode> {
        private final PeerId peer;
        private final Supplier<@Nullable Replica> replicas;
        private DagStreamClient.@Nullable Download<DagNode> download;
        private Cancellable checkTimer = () -> {};
        private long merged;
        private long nodesSinceCheck;
        private long bytesSinceCheck;
        private int unwanted;

        OpenStream(PeerId peer, Supplier<@Nullable Replica> replicas) {
            this.peer = peer;
            this.replicas = replicas;
        }

        void close() {
            checkTimer.cancel();
            DagStreamClient.Download<DagNode> open = download;
            if (open != null) {
                open.cancel();
            }
        }

        @Override
        public void received(List<DagNode> nodes) {
            for (DagNode node : nodes) {
                Replica replica = replicas.get();
                if (running != this || replica == null) {
                    return;
                }
                if (!replica.isWanted(node.hash())) {
                    unwanted(replica.has(node.hash()));
                } else if (owner.merge(replica, node)) {
                    merged++;
                    nodesSinceCheck++;
                    bytesSinceCheck += node.bytes().length;
                } else {
                    finish(false);
                }
            }
        }

        private void unwanted(boolean isHere) {
            if (++unwanted > MAX_UNWANTED && isHere) {
                finish(merged > 0);
            } else if (unwanted > MAX_UNWANTED) {
                drop("it sends nodes that were not requested");
            }
        }

        @Override
        public void ended(String fault) {
            if (running != this) {
                return;
            }
            if (fault.isEmpty()) {
                finish(merged > 0);
            } else {
                drop(fault);
            }
        }

        private void check() {
            if (running != this) {
                return;
            }
            if (nodesSinceCheck < MIN_NODES_PER_CHECK && bytesSinceCheck < MIN_BYTES_PER_CHECK) {
                drop("no wanted nodes arrived for " + CHECK.toSeconds() + " s");
                return;
            }
            nodesSinceCheck = 0;
            bytesSinceCheck = 0;
            try {
                checkTimer = lane.schedule(CHECK, this::check);
            } catch (RejectedExecutionException e) {
                LOG.debug("closing: {}", e.getMessage());
            }
        }

        private void drop(String fault) {
            faults.peerFault(Optional.of(peer), Fault.STREAM, fault);
            finish(false);
        }

        private void finish(boolean good) {
            LOG.debug("merged {} streamed nodes from {}", merged, peer);
            if (!good) {
                excluded.add(peer);
            }
            walked = good && merged >= WORTH_ASKING_AGAIN ? NODES_BEFORE_STREAMING : 0;
            nextSearchAt = 0;
            stop();
            owner.streamEnded();
        }
    }
}
