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
package org.pinion.consensus.raft.statemachine;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Lets callers wait until a log entry has been applied to the pin set. Thread-safe. */
final class AppliedIndex {
    private final TreeMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
    private long last = -1;
    private boolean closed;

    /** Completes when the entry is applied, or fails if the engine is closed first. */
    synchronized CompletableFuture<Void> reached(long index) {
        if (index <= last) {
            return CompletableFuture.completedFuture(null);
        }
        if (closed) {
            return CompletableFuture.failedFuture(stopped());
        }
        return waiting.computeIfAbsent(index, one -> new CompletableFuture<>());
    }

    void advance(long index) {
        List<CompletableFuture<Void>> done = new ArrayList<>();
        synchronized (this) {
            last = index;
            while (!waiting.isEmpty() && waiting.firstKey() <= index) {
                done.add(waiting.pollFirstEntry().getValue());
            }
        }
        done.forEach(one -> one.complete(null));
    }

    void close() {
        List<CompletableFuture<Void>> lost;
        synchronized (this) {
            closed = true;
            lost = List.copyOf(waiting.values());
            waiting.clear();
        }
        lost.forEach(one -> one.completeExceptionally(stopped()));
    }

    private static ClusterException stopped() {
        return new ClusterException(
                ErrorCode.UNAVAILABLE, "raft has stopped on this peer; try again, or ask another peer");
    }
}
