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
package org.pinion.names.common.switching;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.pinion.common.Cursors;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;

/** Bounds the switches that wait at once, because each blocks a thread of the API. Thread-safe. */
public final class SwitchLimiter {
    private final Semaphore slots;
    private final String refusal;

    /** Allows {@code limit} switches, which the error calls {@code things}. */
    public SwitchLimiter(int limit, String things) {
        slots = new Semaphore(limit);
        refusal = limit + " " + things + " are waiting on this peer, which is the limit; try again";
    }

    /** Begins a switch, which counts until the cursor is closed. Fails with {@code UNAVAILABLE} at the limit. */
    public <T> Cursor<T> open(Supplier<Cursor<T>> begin) {
        if (!slots.tryAcquire()) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, refusal);
        }
        Cursor<T> reports;
        try {
            reports = begin.get();
        } catch (RuntimeException e) {
            slots.release();
            throw e;
        }
        AtomicBoolean isClosed = new AtomicBoolean();
        return Cursors.generate(reports::next, () -> {
            if (!isClosed.getAndSet(true)) {
                slots.release();
                reports.close();
            }
        });
    }
}
