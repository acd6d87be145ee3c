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
package org.pinion.api.pinsvcapi;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.internal.PinIndexes;

/**
 * Lists pins page by page. The first page is always of the present; the pages behind it come from the same look at all
 * pins for some time. One look at a time. Calls block; any thread.
 */
final class Listing {
    /** How long later pages show states as they were. */
    private static final Duration FRESH = Duration.ofSeconds(30);

    private static final int MAX_WINDOWS = 4;
    private static final long MAX_WAIT_SECONDS = 120;
    private static final PinQuery PARTS = PinQuery.ALL.withTypes(EnumSet.of(PinType.SHARD, PinType.CLUSTER_DAG));

    private final LongSupplier nanoTime;
    private final PinStates states;
    private final ReentrantLock looking = new ReentrantLock(true);
    /** The newest first. */
    private final Deque<Window> windows = new ArrayDeque<>();

    Listing(LongSupplier nanoTime, PinStates states) {
        this.states = states;
        this.nanoTime = nanoTime;
    }

    Window.Page page(ListQuery query, Pinset pins, PinStatuses statuses, PinIndexes indexes) {
        long came = nanoTime.getAsLong();
        boolean isFirst = query.before() == Long.MAX_VALUE;
        Optional<Window.Page> known = Optional.empty();
        while (known.isEmpty()) {
            Window window = isFirst ? null : known(query, came - FRESH.toNanos());
            if (window == null) {
                window = look(query, came, statuses, indexes);
            }
            known = window.page(query, pins::get);
            came = nanoTime.getAsLong();
        }
        return known.get();
    }

    private Window look(ListQuery query, long came, PinStatuses statuses, PinIndexes indexes) {
        try {
            if (!looking.tryLock(MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "too many listings at once; try again, or ask for less often");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "interrupted: the pinning service is stopping", e);
        }
        try {
            // somebody else may have looked while this one waited
            Window window = known(query, came);
            if (window == null) {
                long now = nanoTime.getAsLong();
                try (Cursor<GlobalPinInfo> all = statuses.statusAll(StatusFilter.ALL);
                        Cursor<Pin> parts = indexes.find(PARTS, null)) {
                    window = Window.of(query, states, all, parts.map(Pin::cid), now);
                }
                keep(window);
            }
            return window;
        } finally {
            looking.unlock();
        }
    }

    private synchronized @Nullable Window known(ListQuery query, long sinceNanos) {
        for (Window window : windows) {
            if (window.madeNanos() - sinceNanos >= 0 && window.has(query)) {
                return window;
            }
        }
        return null;
    }

    private synchronized void keep(Window window) {
        long oldest = nanoTime.getAsLong() - FRESH.toNanos();
        windows.removeIf(old -> old.madeNanos() - oldest < 0);
        windows.addFirst(window);
        if (windows.size() > MAX_WINDOWS) {
            windows.removeLast();
        }
    }
}
