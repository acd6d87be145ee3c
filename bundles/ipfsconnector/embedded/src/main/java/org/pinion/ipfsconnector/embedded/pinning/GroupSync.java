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
package org.pinion.ipfsconnector.embedded.pinning;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore;

/**
 * Group commit for pins: one fsync covers the writes of several callers. While the pin set is being written, its fsyncs
 * are used instead, because an additional one would delay them. Thread-safe.
 */
final class GroupSync {
    private static final Duration MAX_DELAY = Duration.ofMillis(5);

    private final Datastore datastore;
    /** Bounded by the number of running pins. */
    private List<CompletableFuture<Void>> waiting = new ArrayList<>();

    private boolean running;

    GroupSync(Datastore datastore) {
        this.datastore = datastore;
    }

    /**
     * Completes {@code durable} when all earlier writes of the caller are durable, or fails it with the sync's error.
     * Unless a sync is running, the calling thread syncs, also for requests that arrive meanwhile.
     */
    void request(CompletableFuture<Void> durable) {
        synchronized (this) {
            waiting.add(durable);
            if (running) {
                return;
            }
            running = true;
        }
        for (List<CompletableFuture<Void>> group = take(); !group.isEmpty(); group = take()) {
            try {
                datastore.syncLogged(MAX_DELAY);
                group.forEach(each -> each.complete(null));
            } catch (RuntimeException failure) {
                group.forEach(each -> each.completeExceptionally(ClusterException.of(failure)));
            }
        }
    }

    /** Like {@link #request} for several results. After a successful sync, {@code synced} runs before they complete. */
    void complete(List<CompletableFuture<Void>> results, Runnable synced) {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        durable.whenComplete((none, failure) -> {
            if (failure == null) {
                synced.run();
                results.forEach(result -> result.complete(null));
            } else {
                results.forEach(result -> result.completeExceptionally(failure));
            }
        });
        request(durable);
    }

    private synchronized List<CompletableFuture<Void>> take() {
        List<CompletableFuture<Void>> group = waiting;
        waiting = new ArrayList<>();
        running = !group.isEmpty();
        return group;
    }
}
