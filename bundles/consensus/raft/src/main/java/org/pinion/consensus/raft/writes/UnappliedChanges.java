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
package org.pinion.consensus.raft.writes;

import java.time.Duration;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pinion.consensus.raft.engine.RatisEngine;

/**
 * The keys that may have an entry in the leader's log that is not applied yet, so that a condition cannot be checked against the store. The
 * owner's lock guards it.
 *
 * @param <K> what an entry changes
 */
final class UnappliedChanges<K> {
    private final RatisEngine engine;

    /** Oldest first, each with an upper bound of its index once its request has ended. The entry of a failed request may still be committed. */
    private final Map<K, CompletableFuture<Long>> inFlight = new LinkedHashMap<>();

    private long term;

    UnappliedChanges(RatisEngine engine) {
        this.engine = engine;
    }

    /** Throws {@code UNAVAILABLE} unless this peer is a ready leader. The result is valid until the next call. */
    Set<K> keys() {
        forgetSettled();
        requireLeader();
        return inFlight.keySet();
    }

    /** Throws {@code UNAVAILABLE} unless this peer still leads in the term of {@link #keys}. */
    void requireLeader() {
        engine.requireLeader(term);
    }

    CompletableFuture<Long> track(List<K> keys, CompletableFuture<Long> committed) {
        forgetSettled();
        CompletableFuture<Long> last = committed.exceptionally(unknown -> engine.lastIndex());
        for (K key : keys) {
            inFlight.remove(key);
            inFlight.put(key, last);
        }
        return last.thenCompose(known -> committed);
    }

    /** The response waits for the conflicting entries, so that the sender can be notified of their commit. */
    CompletableFuture<ConditionalResponse> rejection(Duration timeout) {
        long last = engine.lastIndex();
        ConditionalResponse rejected = new ConditionalResponse(last, new BitSet());
        return engine.applied(last)
                .thenApply(done -> rejected)
                .completeOnTimeout(rejected, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void forgetSettled() {
        long current = engine.term();
        if (current != term) {
            // Before a leader is ready, every entry of an earlier term has been applied or discarded.
            inFlight.clear();
            term = current;
        }
        long applied = engine.appliedIndex();
        Iterator<CompletableFuture<Long>> indexes = inFlight.values().iterator();
        while (indexes.hasNext() && indexes.next().getNow(Long.MAX_VALUE) <= applied) {
            indexes.remove();
        }
    }
}
