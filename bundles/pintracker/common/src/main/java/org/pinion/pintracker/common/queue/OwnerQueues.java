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

import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The queued pins of one user, or those without requests. They wait in five queues, in this order: content that the IPFS node
 * already has; then priority pins, new before retried; then the other pins, new before retried. Owned by the tracker's lane.
 */
final class OwnerQueues {
    /** The owner of the pins without requests. */
    static final String OPERATOR = "";

    final String owner;
    final OperationQueue local;
    private final OperationQueue priorityNew;
    private final OperationQueue priorityRetried;
    private final OperationQueue normalNew;
    private final OperationQueue normalRetried;
    private final List<OperationQueue> all;
    private int size;

    /** {@code resized} hears of every change of the size, and {@code localResized} of those of {@link #local}. */
    OwnerQueues(String owner, ObjIntConsumer<OwnerQueues> resized, IntConsumer localResized) {
        this.owner = owner;
        IntConsumer counted = change -> {
            size += change;
            resized.accept(this, change);
        };
        local = new OperationQueue(localResized.andThen(counted));
        priorityNew = new OperationQueue(counted);
        priorityRetried = new OperationQueue(counted);
        normalNew = new OperationQueue(counted);
        normalRetried = new OperationQueue(counted);
        all = List.of(local, priorityNew, priorityRetried, normalNew, normalRetried);
    }

    OperationQueue queue(boolean priority, boolean isNew) {
        return isNew ? priority ? priorityNew : normalNew : priority ? priorityRetried : normalRetried;
    }

    boolean isRetried(TrackerOperation pin) {
        return pin.isIn(priorityRetried) || pin.isIn(normalRetried);
    }

    int size() {
        return size;
    }

    /** The next pin among the heads of the queues that was started fewer times than {@code turns}, or null. */
    @Nullable
    TrackerOperation first(int turns) {
        for (OperationQueue queue : all) {
            TrackerOperation first = queue.first();
            if (first != null && first.turns() < turns) {
                return first;
            }
        }
        return null;
    }

    boolean hasUnseen() {
        return priorityNew.hasUnseen() || normalNew.hasUnseen();
    }

    /** The next new pin that this method has not returned yet, or null. */
    @Nullable
    TrackerOperation unseen() {
        TrackerOperation first = priorityNew.unseen();
        return first == null ? normalNew.unseen() : first;
    }

    /** When the oldest pin was queued, in milliseconds since the epoch; {@link Long#MAX_VALUE} if there is none. */
    long waitingSinceMillis() {
        long since = Long.MAX_VALUE;
        for (OperationQueue queue : all) {
            TrackerOperation first = queue.first();
            since = first == null ? since : Math.min(since, first.sinceMillis());
        }
        return since;
    }
}
