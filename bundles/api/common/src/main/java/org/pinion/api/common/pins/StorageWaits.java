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
package org.pinion.api.common.pins;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;

/** Waits until pins are stored as their callers see them, which for a user includes the quota's consent. Thread-safe. */
public final class StorageWaits implements AutoCloseable {
    /** How often a waiting response sends something. Proxies commonly end a connection after 30 or 60 idle seconds. */
    public static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

    private static final int THREADS = 4;
    private static final int MAX_QUEUED = 8192;

    /** One user must not take all waits of the peer. */
    private static final int MAX_WAITS_OF_USER = 512;

    private final Executors executors;
    private final Workers workers;
    private final Part<PinStorage> stored;
    private final Part<PinRequests> requests;
    private final Map<String, Integer> waitsOfUsers = new ConcurrentHashMap<>();

    /** {@code name} is that of the threads. */
    public StorageWaits(String name, Parts parts, Executors executors) {
        this.executors = executors;
        workers = executors.workers(name, THREADS, MAX_QUEUED);
        stored = parts.of(PinStorage.class);
        requests = parts.of(PinRequests.class);
    }

    /**
     * Completes when a pin is stored, and holds no thread meanwhile.
     *
     * @param timeout null to end successfully with the first status, whatever it is
     * @param onStop gets the task that ends the wait early
     * @param progress gets each new status, and the same one again after {@link #KEEP_ALIVE}
     */
    public CompletionStage<Void> follow(
            Caller caller,
            Cid cid,
            @Nullable Duration timeout,
            Consumer<Runnable> onStop,
            Function<StorageStatus, CompletionStage<Void>> progress) {
        var terms = new StorageWait.Terms(cid, timeout, status -> visible(caller, cid, status), progress);
        int waits = waitsOfUsers.merge(caller.user(), 1, Integer::sum);
        return ownTerms(caller, cid)
                .thenCompose(own -> stored.call(pins -> {
                    if (waits > MAX_WAITS_OF_USER && !CallerPart.isOperator(caller)) {
                        throw new ClusterException(
                                ErrorCode.UNAVAILABLE,
                                "cannot wait for " + cid + ": you have " + MAX_WAITS_OF_USER
                                        + " waits open, which is the limit for a user; the pin stays, so wait for it again later");
                    }
                    StorageWatch watch = pins.watch(cid, own);
                    onStop.accept(watch::close);
                    return new StorageWait(executors, workers, watch, terms).run();
                }))
                .whenComplete((done, failure) ->
                        waitsOfUsers.computeIfPresent(caller.user(), (name, open) -> open == 1 ? null : open - 1));
    }

    /** Other owners of the CID neither delay the caller's wait nor end it early. */
    private CompletionStage<OwnTerms> ownTerms(Caller caller, Cid cid) {
        return CallerPart.isOperator(caller)
                ? CompletableFuture.completedFuture(OwnTerms.OPERATOR)
                : workers.call(
                        "too many requests are waiting",
                        () -> requests.get().of(caller, cid).stream()
                                .findFirst()
                                .map(request -> OwnTerms.of(request.pin().options()))
                                .orElse(OwnTerms.OPERATOR));
    }

    /** The copies of a pin as they count for a caller. May block on the disk. */
    public StorageStatus visible(Caller caller, Cid cid, StorageStatus status) {
        return CallerPart.isOperator(caller)
                ? status
                : requests.get().view(caller).visible(cid, status);
    }

    @Override
    public void close() {
        workers.close();
    }
}
