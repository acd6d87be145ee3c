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
package org.pinion.pintracker.common.queue;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The queued pins of all owners, who take turns. A user's pins that do not fit into memory are deferred without affecting those of
 * the others. Owned by the tracker's lane.
 */
final class FairPinQueue {
    /** The pins of one user that are kept in memory. */
    static final int MAX_PER_USER = 10_000;

    /** Once all users together have this many in memory, each gets {@link #FEW}; from twice as many on, one. */
    private static final int MAX_OF_USERS = 30_000;

    private static final int FEW = 256;

    private final OwnerQueues operator = create(OwnerQueues.OPERATOR);

    /** The owners that have queued pins, in the order of their turns. */
    private final Map<String, OwnerQueues> waiting = new LinkedHashMap<>();

    /** The owners whose new pins may not all have been probed, in the order of their turns. */
    private final Set<OwnerQueues> unprobed = new LinkedHashSet<>();

    /** For each user with deferred pins, the queue size at which those should be fetched. */
    private final Map<String, Integer> refillAt = new HashMap<>();

    private final Set<String> withRoom = new LinkedHashSet<>();
    private volatile boolean hasDeferred;
    private int size;
    private int local;

    private OwnerQueues create(String owner) {
        return new OwnerQueues(owner, this::resized, change -> local += change);
    }

    private void resized(OwnerQueues queues, int change) {
        size += change;
        if (change > 0) {
            waiting.putIfAbsent(queues.owner, queues);
            unprobed.add(queues);
            return;
        }
        if (queues.size() == 0) {
            waiting.remove(queues.owner);
            unprobed.remove(queues);
        }
        if (hasDeferred && queues.size() <= refillAt.getOrDefault(queues.owner, -1)) {
            withRoom.add(queues.owner);
        }
    }

    /** The queues of an owner. They must be added to before any other operation leaves its queue. */
    OwnerQueues of(String owner) {
        OwnerQueues queues = owner.isEmpty() ? operator : waiting.get(owner);
        return queues == null ? create(owner) : queues;
    }

    /** Whether another pin of a user fits into memory. If not, the user's pins are fetched again when there is room. */
    boolean admits(OwnerQueues user) {
        int all = sizeOfUsers();
        if (user.size() < (all < MAX_OF_USERS ? MAX_PER_USER : all < 2 * MAX_OF_USERS ? FEW : 1)) {
            return true;
        }
        refillAt.put(user.owner, user.size() / 2);
        hasDeferred = true;
        return false;
    }

    /** Whether some user's pins are deferred. Thread-safe. */
    boolean hasDeferred() {
        return hasDeferred;
    }

    boolean needsRefill() {
        return !withRoom.isEmpty();
    }

    List<String> takeUsersWithRoom() {
        List<String> users = List.copyOf(withRoom);
        withRoom.clear();
        users.forEach(refillAt::remove);
        hasDeferred = !refillAt.isEmpty();
        return users;
    }

    /** The next pin of the owner with the fewest running pins; among equals, of the one whose last turn is longest ago. */
    @Nullable
    TrackerOperation first(int turns, ToIntFunction<String> running) {
        TrackerOperation best = null;
        int fewest = Integer.MAX_VALUE;
        for (OwnerQueues queues : waiting.values()) {
            int slots = running.applyAsInt(queues.owner);
            TrackerOperation first = slots < fewest ? queues.first(turns) : null;
            if (first != null) {
                best = first;
                fewest = slots;
            }
            if (fewest == 0) {
                break;
            }
        }
        return best;
    }

    /** Sends an owner to the back of the line. */
    void tookTurn(String owner) {
        OwnerQueues queues = waiting.size() > 1 ? waiting.remove(owner) : null;
        if (queues != null) {
            waiting.put(owner, queues);
        }
    }

    boolean hasUnseen() {
        for (Iterator<OwnerQueues> all = unprobed.iterator(); all.hasNext(); all.remove()) {
            if (all.next().hasUnseen()) {
                return true;
            }
        }
        return false;
    }

    @Nullable
    TrackerOperation unseen() {
        if (!hasUnseen()) {
            return null;
        }
        OwnerQueues next = unprobed.iterator().next();
        unprobed.remove(next);
        unprobed.add(next);
        return next.unseen();
    }

    boolean hasLocal() {
        return local > 0;
    }

    int size() {
        return size;
    }

    int sizeOfUsers() {
        return size - operator.size();
    }

    /** When the oldest pin without requests, or of the owner whose turn is next, was queued. */
    long waitingSinceMillis() {
        long since = operator.waitingSinceMillis();
        return sizeOfUsers() == 0
                ? since
                : Math.min(since, waiting.values().iterator().next().waitingSinceMillis());
    }
}
