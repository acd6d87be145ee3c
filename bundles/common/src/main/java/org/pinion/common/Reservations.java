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
import java.util.concurrent.CompletableFuture;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Reservation;

/** Waits for reservations of memory, and gives them up. Any thread. */
public final class Reservations {
    /** The budget ends every wait long before this. */
    private static final Duration MAX_WAIT = Duration.ofHours(1);

    private Reservations() {}

    /** Blocks until a reservation is granted; throws its refusal, or {@code UNAVAILABLE} after an interrupt. */
    public static Reservation await(CompletableFuture<Reservation> wanted) {
        try {
            return Waits.await(wanted, MAX_WAIT, "waiting for memory");
        } catch (ClusterException e) {
            release(wanted);
            throw e;
        }
    }

    /** Ends the wait for a reservation, or closes it if it has been granted. Never blocks. */
    public static void release(CompletableFuture<Reservation> wanted) {
        wanted.cancel(false);
        var unused = wanted.thenAccept(Reservation::close);
    }
}
