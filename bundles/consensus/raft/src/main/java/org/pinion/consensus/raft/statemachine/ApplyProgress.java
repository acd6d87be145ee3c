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

import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** How far this peer has applied the log, in its turn or by the {@link WithdrawalLookahead}. Thread-safe. */
public final class ApplyProgress implements WithdrawalLookahead.Progress {
    private static final int MAX_EARLY = 10_000;

    private final AppliedIndex applied = new AppliedIndex();
    private final AppliedIndex examined = new AppliedIndex();

    /** The latest entries that were applied early. Their writers look here within seconds. */
    private final NavigableSet<Long> early = new TreeSet<>();

    private long lastExamined = -1;

    /** Completes when the entry and all before it have been applied. */
    public CompletableFuture<Void> applied(long index) {
        return applied.reached(index);
    }

    /** Completes when the entry has been applied, or the lookahead has passed it. */
    public CompletableFuture<Void> examined(long index) {
        return examined.reached(index);
    }

    /** Completes when the entry has been applied, perhaps ahead of earlier ones. */
    public CompletableFuture<Void> shown(long index) {
        return examined(index)
                .thenCompose(passed -> isEarly(index) ? CompletableFuture.completedFuture(null) : applied(index));
    }

    private synchronized boolean isEarly(long index) {
        return early.contains(index);
    }

    /** For the thread that applies entries. */
    public void advance(long index) {
        applied.advance(index);
        examined(index, false);
    }

    @Override
    public void examined(long index, boolean appliedEarly) {
        synchronized (this) {
            if (appliedEarly && early.add(index) && early.size() > MAX_EARLY) {
                early.pollFirst();
            }
            if (index <= lastExamined) {
                return;
            }
            lastExamined = index;
        }
        examined.advance(index);
    }

    void close() {
        applied.close();
        examined.close();
    }
}
