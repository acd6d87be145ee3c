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
package org.pinion.access.requests;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The bytes of each user that count on this peer before any record shows them. Thread-safe; never blocks. */
final class UnstoredBytes {
    private final Map<String, Long> uploading = new HashMap<>();
    private final Map<String, List<Reservation>> reserved = new HashMap<>();

    /** Bytes whose record is being written. It is compared by identity. */
    static final class Reservation {
        final long bytes;
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        Reservation(long bytes) {
            this.bytes = bytes;
        }
    }

    /** The bytes of a user's uploads and reservations. */
    synchronized long of(String user) {
        return uploading.getOrDefault(user, 0L) + sum(reserved.getOrDefault(user, List.of()));
    }

    static long sum(List<Reservation> reservations) {
        return reservations.stream().mapToLong(one -> one.bytes).sum();
    }

    /** Counts more bytes of an upload, or with a negative number stops counting them; returns those of all the user's uploads. */
    synchronized long count(String user, long bytes) {
        long sum = uploading.getOrDefault(user, 0L) + bytes;
        if (sum == 0) {
            uploading.remove(user);
        } else {
            uploading.put(user, sum);
        }
        return sum;
    }

    /**
     * Stops counting an upload if the user's uploads exceed a limit. That is one step, so that those which fit without it go on.
     *
     * @return the bytes of the other uploads; empty if this one still counts
     */
    synchronized OptionalLong dropIfOver(String user, long counted, long limit) {
        return uploading.getOrDefault(user, 0L) > limit ? OptionalLong.of(count(user, -counted)) : OptionalLong.empty();
    }

    /** Adds a reservation, and returns the user's earlier ones. */
    synchronized List<Reservation> reserve(String user, Reservation reservation) {
        List<Reservation> all = reserved.computeIfAbsent(user, none -> new ArrayList<>());
        List<Reservation> earlier = List.copyOf(all);
        all.add(reservation);
        return earlier;
    }

    void release(String user, Reservation reservation) {
        synchronized (this) {
            reserved.computeIfPresent(user, (name, all) -> {
                all.remove(reservation);
                return all.isEmpty() ? null : all;
            });
        }
        reservation.ended.complete(true);
    }
}
