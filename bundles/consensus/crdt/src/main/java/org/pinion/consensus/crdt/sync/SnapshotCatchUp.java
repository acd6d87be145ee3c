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

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.SnapshotMerge;
import org.pinion.consensus.crdt.support.FaultLog;
import org.pinion.consensus.crdt.support.FaultLog.Fault;
import org.pinion.consensus.crdt.transport.DagStream;
import org.pinion.consensus.crdt.transport.DagStreamClient;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.Datastore.Row;

/**
 * Requests a snapshot when wanted nodes do not arrive. A peer that pruned them sends {@link org.pinion.consensus.crdt.store.SnapshotRows}; any other
 * responds immediately with an empty stream. One request runs at a time. Confined to the lane.
 */
final class SnapshotCatchUp {
    /** Peers are retried, because one may have been busy with a stream that has only just ended here. */
    private static final int MAX_ROUNDS = 3;

    private final DagStreamClient downloads;
    private final FaultLog faults;
    private final Listener owner;
    private final Set<PeerId> asked = new HashSet<>();
    private int rounds;
    private @Nullable OpenDownload running;

    /** Receives the effects of a snapshot. */
    interface Listener {
        /** Starts the merge, when the first rows have arrived. */
        SnapshotMerge begin(PeerId source);

        /** Receives pin changes that are not durable yet. */
        void changed(List<PinChange> changes);

        /** Called after a complete or partial snapshot. The nodes that are still wanted are listed in the datastore. */
        void ended(Replica replica);
    }

    SnapshotCatchUp(DagStreamClient downloads, FaultLog faults, Listener owner) {
        this.downloads = downloads;
        this.faults = faults;
        this.owner = owner;
    }

    boolean isRunning() {
        return running != null;
    }

    /** Makes the peers that were already asked eligible again. */
    void retry() {
        asked.clear();
        rounds = 0;
    }

    /** Cancels the running download. */
    void stop() {
        OpenDownload now = running;
        running = null;
        if (now != null && now.download != null) {
            now.download.cancel();
        }
    }

    /** Requests a snapshot from a peer that has not been asked yet, if any nodes are wanted. */
    void request(@Nullable Replica replica, List<Cid> wanted, Optional<PeerId> likely) {
        if (replica == null || running != null || wanted.isEmpty()) {
            return;
        }
        Optional<PeerId> source = downloads.source(DagStreamClient.SNAPSHOT, likely, asked);
        if (source.isEmpty() && !asked.isEmpty() && ++rounds < MAX_ROUNDS) {
            asked.clear();
            source = downloads.source(DagStreamClient.SNAPSHOT, likely, asked);
        }
        if (source.isEmpty()) {
            return;
        }
        asked.add(source.get());
        OpenDownload started = new OpenDownload(source.get(), replica);
        running = started;
        List<Cid> some = wanted.subList(0, Math.min(wanted.size(), DagStream.MAX_NAMED));
        started.download = downloads.start(
                source.get(), DagStreamClient.SNAPSHOT, new DagStream.Request(some, List.of()), started);
    }

    /** The state of one download. */
    private final class OpenDownload implements DagStreamClient.Receiver<Row> {
        private final PeerId peer;
        private final Replica replica;
        private DagStreamClient.@Nullable Download<Row> download;
        private @Nullable SnapshotMerge intake;

        OpenDownload(PeerId peer, Replica replica) {
            this.peer = peer;
            this.replica = replica;
        }

        @Override
        public void received(List<Row> rows) {
            if (running != this || rows.isEmpty()) {
                return;
            }
            try {
                SnapshotMerge now = intake == null ? owner.begin(peer) : intake;
                intake = now;
                owner.changed(now.merge(rows));
            } catch (IllegalArgumentException e) {
                faults.peerFault(Optional.of(peer), Fault.STREAM, String.valueOf(e.getMessage()));
                finish();
            } catch (RuntimeException e) {
                faults.writeFailed("the snapshot of " + peer, e);
                finish();
            }
        }

        @Override
        public void ended(String fault) {
            if (running != this) {
                return;
            }
            if (!fault.isEmpty()) {
                faults.peerFault(Optional.of(peer), Fault.STREAM, fault);
            }
            finish();
        }

        private void finish() {
            stop();
            if (intake != null) {
                replica.endSnapshotMerge();
                owner.ended(replica);
            }
        }
    }
}
