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
package org.pinion.consensus.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.store.SnapshotRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.internal.History;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.exec.Workers;

/** An operator's request to compact: checks that no peer needs the full history, prunes, and reclaims the disk space. */
final class CompactionRequest {
    private final CrdtPeer peer;
    private final Peerstore peerstore;
    private final Supplier<@Nullable Datastore> datastore;
    private final Workers workers;

    CompactionRequest(CrdtPeer peer, Peerstore peerstore, Supplier<@Nullable Datastore> datastore, Workers workers) {
        this.peer = peer;
        this.peerstore = peerstore;
        this.datastore = datastore;
        this.workers = workers;
    }

    /** Implements {@link History#compact}; {@code others} are the other members and trusted peers. */
    CompletionStage<HistoryReport> run(Set<PeerId> others, boolean dryRun, boolean force) {
        List<HistoryReport.Need> needs = needs(others);
        if (!needs.isEmpty() && !dryRun && !force) {
            HistoryReport.Need first = needs.get(0);
            return CompletableFuture.failedFuture(new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "peer " + first.peer() + " " + first.reason()
                            + (needs.size() > 1 ? ", and there are " + (needs.size() - 1) + " more such peers" : "")
                            + "; nothing was changed. Check the dry run, and force the compaction if no such peer will need the history."
                            + " Peers of IPFS Cluster are given no content afterwards"));
        }
        // Superseded elements stay if a reference peer may be present: it would treat their tombstones as unpins.
        return peer.compact(dryRun, needs.isEmpty()).thenCompose(done -> {
            HistoryReport report = new HistoryReport(done.nodes(), done.tombstones(), done.bytes(), needs);
            return dryRun ? CompletableFuture.completedFuture(report) : reclaimSpace(report);
        });
    }

    /** Completes with the report once the datastore has reclaimed the space, which can take a while. */
    private CompletionStage<HistoryReport> reclaimSpace(HistoryReport report) {
        CompletableFuture<HistoryReport> reclaimed = new CompletableFuture<>();
        try {
            workers.execute(() -> {
                try {
                    Datastore store = datastore.get();
                    if (store != null) {
                        store.compact(Space.DAG);
                        store.compact(Space.ELEMENTS);
                    }
                    reclaimed.complete(report);
                } catch (RuntimeException e) {
                    reclaimed.completeExceptionally(ClusterException.of(e));
                }
            });
        } catch (RejectedExecutionException e) {
            // All workers are serving peers; the datastore reclaims the space in the background later.
            reclaimed.complete(report);
        }
        return reclaimed;
    }

    /** Returns the peers that cannot catch up from a snapshot, or whose support for snapshots is unknown. */
    private List<HistoryReport.Need> needs(Set<PeerId> others) {
        List<HistoryReport.Need> needs = new ArrayList<>();
        for (PeerId other : others) {
            Set<String> protocols = Set.copyOf(peerstore.protocols(other));
            if (protocols.isEmpty()) {
                needs.add(new HistoryReport.Need(
                        other, "is unreachable, so it is not known whether it needs the whole history"));
            } else if (!protocols.contains(SnapshotRows.PROTOCOL)) {
                needs.add(new HistoryReport.Need(
                        other, "runs IPFS Cluster, which reads the whole history when it joins"));
            }
        }
        return needs;
    }
}
