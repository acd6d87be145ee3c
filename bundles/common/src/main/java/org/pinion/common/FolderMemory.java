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
package org.pinion.common;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;

/** Reserves the memory for the folder entries of one add, which it keeps until it has built their folders. For one thread. */
public final class FolderMemory implements AutoCloseable {
    private static final int ENTRY_BYTES = 250;
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 3;

    /** The reservation of the upload covers the first step. */
    private static final int STEP_BYTES = 1 << 20;

    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final MemoryBudget budget;
    private final List<Reservation> steps = new ArrayList<>();
    private String owner = "";
    private long bytes;

    /** Reserves nothing for a small folder. */
    public FolderMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * Counts an entry, and blocks while there is no memory for it.
     *
     * @throws ClusterException {@code TOO_LARGE} beyond a third of the heap, {@code UNAVAILABLE} if no memory becomes free in time
     */
    public void add(String path) {
        bytes += ENTRY_BYTES + 2L * path.length();
        if (bytes > MAX_BYTES) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the entries of one add need more than " + MAX_BYTES
                            + " bytes of memory, a third of the heap; add them in parts, or raise -Xmx in PINION_JAVA_OPTS");
        }
        if (bytes > (steps.size() + 1L) * STEP_BYTES) {
            owner = owner.isEmpty() ? UUID.randomUUID().toString() : owner;
            steps.add(Reservations.await(budget.reserve(MemoryUse.FOLDER, owner, STEP_BYTES, TIMEOUT)));
        }
    }

    @Override
    public void close() {
        steps.forEach(Reservation::close);
    }
}
