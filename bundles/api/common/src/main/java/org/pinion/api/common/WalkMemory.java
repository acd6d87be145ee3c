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
package org.pinion.api.common;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.pinion.common.Reservations;
import org.pinion.ipld.dag.walk.VisitedCids;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;

/** Reserves the memory for the CIDs that one download has visited. For one thread at a time. */
final class WalkMemory implements AutoCloseable {
    /** The reservation of an archive covers this much. */
    private static final int INCLUDED_BYTES = 256 << 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final MemoryBudget budget;
    private final Runnable beforeWait;
    private final String owner = UUID.randomUUID().toString();
    private final List<CompletableFuture<Reservation>> steps = new ArrayList<>();
    private long reservedBytes = INCLUDED_BYTES;
    private long bytes;

    WalkMemory(MemoryBudget budget, Runnable beforeWait) {
        this.beforeWait = beforeWait;
        this.budget = budget;
    }

    /** See {@link Download#firstVisits}. */
    Predicate<Cid> firstVisits() {
        return new VisitedCids(this::grow)::add;
    }

    private void grow(long moreBytes) {
        bytes += moreBytes;
        if (bytes > reservedBytes) {
            CompletableFuture<Reservation> step = budget.reserve(MemoryUse.WALK, owner, bytes - reservedBytes, TIMEOUT);
            steps.add(step);
            if (!step.isDone()) {
                beforeWait.run();
            }
            Reservations.await(step);
            reservedBytes = bytes;
        }
    }

    @Override
    public void close() {
        steps.forEach(Reservations::release);
    }
}
