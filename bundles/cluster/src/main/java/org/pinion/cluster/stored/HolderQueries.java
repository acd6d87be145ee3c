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
package org.pinion.cluster.stored;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.pinion.cluster.common.Futures;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.RpcFailures;
import org.pinion.cluster.common.VerifiedStatuses;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Lane;
import org.pinion.toolkit.query.Queries;

/** Asks holders for their reports in batches, and with the calls of IPFS Cluster if they cannot notify. Owned by a lane. */
final class HolderQueries {
    private final Lane lane;
    private final Queries queries;
    private final VerifiedStatuses statuses;
    private final PeerBatches batches;

    /** The callers of each question that has not been sent yet. */
    private final Map<Question, List<Consumer<HolderReport>>> queued = new HashMap<>();

    /** The queued questions of which a caller needs only the root block. */
    private final Set<Question> aboutRoots = new HashSet<>();

    private record Question(PeerId peer, Cid cid) {}

    HolderQueries(LocalPeer local, Lane lane, Queries queries) {
        this.lane = lane;
        this.queries = queries;
        statuses = new VerifiedStatuses(local);
        batches = new PeerBatches(lane, this::send);
    }

    /** Calls {@code answer} once, in a later task of the lane, with a report that is newer than this call or with none. */
    void ask(PeerId peer, Cid cid, boolean rootSuffices, Consumer<HolderReport> answer) {
        if (batches.offer(peer, cid)) {
            if (rootSuffices) {
                aboutRoots.add(new Question(peer, cid));
            }
            queued.computeIfAbsent(new Question(peer, cid), none -> new ArrayList<>())
                    .add(answer);
        } else {
            deliver(List.of(answer), HolderReport.NONE);
        }
    }

    private CompletionStage<Void> send(PeerId peer, List<Cid> batch) {
        List<List<Consumer<HolderReport>>> callers = batch.stream()
                .map(cid -> Objects.requireNonNull(queued.remove(new Question(peer, cid))))
                .toList();
        List<Cid> roots = batch.stream()
                .filter(cid -> aboutRoots.remove(new Question(peer, cid)))
                .toList();
        return queries.send(
                        peer, WatchProtocol.WATCH, new WatchProtocol.CidBatch(batch, roots.isEmpty() ? null : roots))
                .thenApply(outcome -> outcome.orThrow().copies())
                .exceptionallyCompose(failure ->
                        isRefusal(failure) ? askEach(peer, batch) : CompletableFuture.completedFuture(List.of()))
                .thenAccept(reports -> {
                    for (int i = 0; i < batch.size(); i++) {
                        deliver(callers.get(i), reports.size() == batch.size() ? reports.get(i) : HolderReport.NONE);
                    }
                });
    }

    /** Whether the holder lacks the query or does not trust this peer. */
    private static boolean isRefusal(Throwable failure) {
        ClusterException known = ClusterException.of(failure);
        Throwable cause = known.getCause();
        return known.code() == ErrorCode.NOT_SUPPORTED || (cause != null && RpcFailures.isUnauthorized(cause));
    }

    private CompletionStage<List<HolderReport>> askEach(PeerId peer, List<Cid> batch) {
        return Futures.all(batch.stream()
                .map(cid -> statuses.of(peer, cid, WatchProtocol.TIMEOUT)
                        .handle((info, failure) -> HolderReport.of(info, false, false))
                        .toCompletableFuture())
                .toList());
    }

    private void deliver(List<Consumer<HolderReport>> callers, HolderReport report) {
        lane.executeAlways(() -> callers.forEach(caller -> caller.accept(report)));
    }
}
