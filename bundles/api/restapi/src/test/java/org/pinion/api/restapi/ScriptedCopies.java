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
package org.pinion.api.restapi;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;

/** Gives every pin of a {@link MemoryCluster} the status that a test sets. */
final class ScriptedCopies implements PinStorage {
    static final StorageStatus STORED = new StorageStatus(2, 2, List.of(), List.of());
    static final StorageStatus FETCHING = lacking("fetching", false);
    static final StorageStatus FULL = lacking("no space", true);

    final Set<StorageWatch> open = ConcurrentHashMap.newKeySet();
    final Map<Cid, StorageStatus> statuses = new ConcurrentHashMap<>();
    volatile StorageStatus otherwise = STORED;

    private static StorageStatus lacking(String reason, boolean failed) {
        return new StorageStatus(
                1, 2, List.of(new StorageStatus.MissingCopy(MemoryCluster.SELF, "B", reason, failed)), List.of());
    }

    @Override
    public int safeCopies() {
        return 2;
    }

    @Override
    public StorageWatch watch(Cid cid) {
        return watch(cid, OwnTerms.SHARED);
    }

    @Override
    public StorageWatch watch(Cid cid, OwnTerms terms) {
        StorageWatch watch = new StorageWatch() {
            @Override
            public CompletionStage<StorageStatus> next(Duration maxWait) {
                return open.contains(this)
                        ? CompletableFuture.supplyAsync(
                                () -> statuses.getOrDefault(cid, otherwise),
                                CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS))
                        : CompletableFuture.failedFuture(new ClusterException(ErrorCode.UNAVAILABLE, "closed"));
            }

            @Override
            public void close() {
                open.remove(this);
            }
        };
        open.add(watch);
        return watch;
    }

    @Override
    public CompletionStage<StorageStatus> whenStored(Cid cid, OwnTerms terms, Duration timeout) {
        throw new AssertionError("a route has to watch, so that it can keep its connection alive");
    }
}
