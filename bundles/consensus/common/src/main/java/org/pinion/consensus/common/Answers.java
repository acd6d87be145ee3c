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
package org.pinion.consensus.common;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.PeerSize;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;

/**
 * Completes what callers wait for on threads of its own: whoever waits does the rest there, for example sends an HTTP answer
 * and logs it, which takes longer than to write the pin. For one thread, the one that agrees and writes.
 */
public final class Answers implements AutoCloseable {
    private static final int LANES = 4;
    /** Groups of answers that wait in a lane; what does not fit is done by the caller, who then takes no new work. */
    private static final int MAX_WAITING = 256;
    /** To hand a task over takes a good part of what one answer takes. */
    private static final int MIN_TOGETHER = 8;

    private final List<Lane> lanes;

    /** Into how many parts a group is split: more than processors are free for them would only take turns. */
    private final int shares;

    private int next;

    /**
     * Its threads exist while there is something to do.
     *
     * @param name for their names, for example {@code consensus.crdt.answers}
     */
    public Answers(Executors executors, String name) {
        this(executors, name, Math.min(LANES, PeerSize.PIN_THREADS.value()));
    }

    /** For a consensus that has nothing to do until its callers are back: a group is shared out among all threads. */
    public static Answers atOnce(Executors executors, String name) {
        return new Answers(executors, name, LANES);
    }

    private Answers(Executors executors, String name, int shares) {
        this.shares = shares;
        lanes = Stream.generate(() -> executors.lane(name, MAX_WAITING))
                .limit(LANES)
                .toList();
    }

    /**
     * Completes all, soon.
     *
     * @param failure why they fail; null = what they wait for is done
     */
    public void complete(List<CompletableFuture<Void>> waiting, @Nullable RuntimeException failure) {
        int together = Math.max(MIN_TOGETHER, (waiting.size() + shares - 1) / shares);
        for (int from = 0; from < waiting.size(); from += together) {
            List<CompletableFuture<Void>> some = waiting.subList(from, Math.min(from + together, waiting.size()));
            try {
                lanes.get(next).execute(() -> completeNow(some, failure));
            } catch (RejectedExecutionException fullOrClosed) {
                completeNow(some, failure);
            }
            next = (next + 1) % LANES;
        }
    }

    /** Completes all in the caller's thread, with what hangs on them. */
    public static void completeNow(List<CompletableFuture<Void>> waiting, @Nullable RuntimeException failure) {
        for (CompletableFuture<Void> one : waiting) {
            if (failure == null) {
                one.complete(null);
            } else {
                one.completeExceptionally(failure);
            }
        }
    }

    /** Gives the answers that wait; those that come later are given by the caller. Blocks for some seconds at most. */
    @Override
    public void close() {
        lanes.forEach(lane -> lane.close(Duration.ofSeconds(2)));
    }
}
