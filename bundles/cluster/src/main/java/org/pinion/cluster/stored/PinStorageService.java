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

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.StorageRule;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Implements {@link PinStorage}. A peer at which nobody has waited has neither a thread nor a listener for it. Any thread. */
public final class PinStorageService implements PinStorage {
    private static final Duration MAX_STEP = Duration.ofHours(1);

    private final Executors executors;
    private final Part<Members> members;
    private final Queries queries;
    private final Dormant<StorageWatcher> watcher;
    private final Dormant<CopySubscriptions> subscriptions;

    /** The service ends with the peer's parts. */
    public PinStorageService(LocalPeer peer) {
        executors = peer.executors();
        members = peer.part(Members.class);
        queries = new Queries(peer.parts());
        watcher = new Dormant<>(() -> new StorageWatcher(peer, queries));
        subscriptions = new Dormant<>(() -> new CopySubscriptions(peer, queries));
    }

    /** Registers the service, and answers the peers that wait for this peer's copies. */
    public void register(Registrations services) {
        queries.answer(
                WatchProtocol.WATCH, (caller, request) -> subscriptions.get().answer(caller, request));
        queries.answer(WatchProtocol.CHANGED, (holder, request) -> {
            watcher.ifBuilt().ifPresent(watches -> watches.changedAt(holder, request.cids()));
            return Query.EMPTY;
        });
        services.add(PinStorage.class, this);
    }

    @Override
    public StorageWatch watch(Cid cid) {
        return watch(cid, OwnTerms.SHARED);
    }

    @Override
    public StorageWatch watch(Cid cid, OwnTerms terms) {
        return watcher.get().watch(cid, terms);
    }

    @Override
    public CompletionStage<StorageStatus> whenStored(Cid cid, OwnTerms terms, Duration timeout) {
        StatusMailbox watch;
        try {
            watch = watcher.get().watch(cid, terms);
        } catch (ClusterException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<StorageStatus> result = new CompletableFuture<>();
        var unused = result.whenComplete((status, failure) -> watch.close());
        follow(new Wait(cid, timeout, executors.nanoTime(), watch, result));
        return result;
    }

    @Override
    public int safeCopies() {
        return StorageRule.safeCopies(members.get().snapshot());
    }

    private record Wait(
            Cid cid, Duration timeout, long startNanos, StatusMailbox watch, CompletableFuture<StorageStatus> result) {}

    private void follow(Wait wait) {
        Duration left = left(wait);
        var unused = wait.watch
                .within(left.compareTo(MAX_STEP) < 0 ? left : MAX_STEP)
                .whenComplete((status, failure) -> {
                    if (failure != null) {
                        wait.result.completeExceptionally(ClusterException.of(failure));
                    } else if (status.isStored()) {
                        wait.result.complete(status);
                    } else if (status.hasFailed() || left(wait).isZero()) {
                        wait.result.completeExceptionally(status.notStored(wait.cid, wait.timeout));
                    } else {
                        follow(wait);
                    }
                });
    }

    private Duration left(Wait wait) {
        Duration left = wait.timeout.minusNanos(executors.nanoTime() - wait.startNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }
}
