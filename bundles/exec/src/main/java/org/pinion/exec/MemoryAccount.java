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
package org.pinion.exec;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;

/** What the owners of one {@link MemoryUse} hold and wait for. Guarded by the budget's lock. */
final class MemoryAccount {
    private static final Holding NOTHING = new Holding(0, 0);

    final MemoryUse use;
    final MemoryShare share;
    long bytes;
    int reservations;
    int waiting;
    long refused;

    private final Map<String, Holding> holdings = new HashMap<>();

    /** By owner; one that was served goes to the end. */
    private final Map<String, Set<Request>> queues = new LinkedHashMap<>();

    private record Holding(long bytes, int reservations) {}

    /** A reservation that waits. */
    record Request(String owner, long bytes, CompletableFuture<Reservation> result) {}

    MemoryAccount(MemoryUse use, long totalBytes) {
        this.use = use;
        share = MemoryShare.of(use, totalBytes);
    }

    /** What it takes of the memory that the uses have in common. */
    long commonBytes() {
        return Math.max(0, bytes - share.guaranteedBytes());
    }

    void count(String owner, long moreBytes, int moreReservations) {
        bytes += moreBytes;
        reservations += moreReservations;
        Holding before = holding(owner);
        if (before.reservations + moreReservations == 0) {
            holdings.remove(owner);
        } else {
            holdings.put(owner, new Holding(before.bytes + moreBytes, before.reservations + moreReservations));
        }
    }

    private Holding holding(String owner) {
        return holdings.getOrDefault(owner, NOTHING);
    }

    /** Whether the owner is within the limits that no freed memory of another use would lift. */
    boolean allows(String owner, long wanted) {
        return !isFull() && isWithinOwnLimits(holding(owner), wanted);
    }

    private boolean isFull() {
        return reservations >= share.maxReservations();
    }

    private boolean isWithinOwnLimits(Holding own, long wanted) {
        return own.reservations == 0
                || (own.reservations < share.maxReservations() / 4 * 3
                        && wanted <= share.maxBytesPerOwner() - own.bytes);
    }

    /** Whether there is memory for a reservation, if that much of the common memory is free. */
    boolean fits(String owner, long wanted, long freeCommonBytes) {
        long room = Math.min(share.maxBytes() - bytes, Math.max(0, share.guaranteedBytes() - bytes) + freeCommonBytes);
        if (share.isOptional()) {
            return wanted <= room;
        }
        Holding own = holding(owner);
        return reservations == 0
                || isLargestGrowing(own)
                || (wanted <= room && (own.reservations == 0 || own.bytes + wanted <= (bytes + room) / 4 * 3));
    }

    private boolean growsInSteps() {
        return use == MemoryUse.FOLDER || use == MemoryUse.WALK;
    }

    /** Owners that all wait to grow would otherwise wait for each other. */
    private boolean isLargestGrowing(Holding own) {
        return growsInSteps() && holdings.values().stream().allMatch(other -> other.bytes <= own.bytes);
    }

    void enqueue(Request request) {
        queues.computeIfAbsent(request.owner, owner -> new LinkedHashSet<>()).add(request);
        waiting++;
    }

    /** Returns whether it was still waiting. */
    boolean remove(Request request) {
        Set<Request> queue = queues.get(request.owner);
        if (queue == null || !queue.remove(request)) {
            return false;
        }
        waiting--;
        queues.remove(request.owner);
        if (!queue.isEmpty()) {
            queues.put(request.owner, queue);
        }
        return true;
    }

    /** The request whose turn it is: the oldest of the owner that holds the least. Null if no waiting one {@link #allows} a grant. */
    @Nullable
    Request next() {
        if (isFull()) {
            return null;
        }
        Request next = null;
        for (Set<Request> queue : queues.values()) {
            Request first = queue.iterator().next();
            Holding own = holding(first.owner);
            // In a crowd most owners hold nothing, and this runs at every change of the budget.
            if (isLargestGrowing(own) || (own.reservations == 0 && !growsInSteps())) {
                return first;
            }
            if (isWithinOwnLimits(own, first.bytes) && (next == null || own.bytes < holding(next.owner).bytes)) {
                next = first;
            }
        }
        return next;
    }
}
