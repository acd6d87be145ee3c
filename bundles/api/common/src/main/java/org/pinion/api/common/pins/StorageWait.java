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
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;

/** One request's wait until a pin is stored. Its steps run one after the other on a pool, and it holds no thread between them. */
final class StorageWait {

    /** No event tells that a quota has admitted a user's request. */
    private static final Duration ADMISSION_POLL = Duration.ofMillis(200);

    private final Executors executors;
    private final Workers workers;
    private final StorageWatch watch;
    private final Terms terms;
    private final long startNanos;
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private @Nullable StorageStatus reported;
    private long reportedNanos;

    /**
     * What is awaited.
     *
     * @param timeout null to end successfully with the first status, whatever it is
     * @param visible the status as the caller may see it; may block
     * @param progress gets each new status, and the same one again after {@link StorageWaits#KEEP_ALIVE}
     */
    record Terms(
            Cid cid,
            @Nullable Duration timeout,
            UnaryOperator<StorageStatus> visible,
            Function<StorageStatus, CompletionStage<Void>> progress) {}

    StorageWait(Executors executors, Workers workers, StorageWatch watch, Terms terms) {
        this.executors = executors;
        this.workers = workers;
        this.watch = watch;
        this.terms = terms;
        startNanos = executors.nanoTime();
    }

    /** Completes when the pin is stored, and closes the watch at any end. */
    CompletionStage<Void> run() {
        step(StorageWaits.KEEP_ALIVE);
        return result.whenComplete((done, failure) -> watch.close());
    }

    private void step(Duration maxWait) {
        var unused = watch.next(maxWait)
                .thenCompose(status ->
                        workers.<CompletionStage<Void>>call("too many requests are waiting", () -> take(status)))
                .thenCompose(taken -> taken)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(ClusterException.of(failure));
                    }
                });
    }

    private CompletionStage<Void> take(StorageStatus shared) {
        StorageStatus status = terms.visible.apply(shared);
        return report(status).thenRun(() -> {
            Duration timeout = terms.timeout;
            if (timeout == null || status.isStored()) {
                result.complete(null);
                return;
            }
            Duration left = timeout.minus(since(startNanos));
            if (status.hasFailed() || left.isNegative()) {
                throw status.notStored(terms.cid, timeout);
            }
            step(Collections.min(List.of(
                    left, shared.isStored() ? ADMISSION_POLL : StorageWaits.KEEP_ALIVE.minus(since(reportedNanos)))));
        });
    }

    private CompletionStage<Void> report(StorageStatus status) {
        if (status.equals(reported) && since(reportedNanos).compareTo(StorageWaits.KEEP_ALIVE) < 0) {
            return CompletableFuture.completedFuture(null);
        }
        reported = status;
        reportedNanos = executors.nanoTime();
        return terms.progress.apply(status);
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(executors.nanoTime() - nanos);
    }
}
