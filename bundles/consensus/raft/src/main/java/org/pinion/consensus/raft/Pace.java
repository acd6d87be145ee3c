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
package org.pinion.consensus.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Which followers get each entry at once: those that make a majority soonest, and those whose own clients wait. The others rest
 * after a message and get many entries with the next one, for one sync. And a follower whose clients do not wait hears what was
 * agreed once in that time, so that it applies many entries in one go and not beside each sync. That changes when a follower
 * gets entries and news, never what counts as agreed. Decides and does nothing; {@code now} is a monotonic time in nanoseconds. Any thread.
 */
final class Pace {
    /** From one message to the next; also how long a write is held up when a quick follower fails. */
    static final Duration REST = Duration.ofMillis(50);

    /** Who lacks more entries after a message is catching up. */
    private static final int MOST_BEHIND = 4;

    private final List<Follower> followers = new ArrayList<>();

    /** What is known of one. */
    static final class Follower {
        private long stored = -1;
        private long restsUntil;
        private long writesUntil;
        private long nextNews;
        private boolean spare;

        private Follower(long now) {
            restsUntil = now;
            writesUntil = now;
            nextNews = now;
        }
    }

    /**
     * A message with entries was answered.
     *
     * @param sent when it left
     * @param stored the last entry that the follower has now
     * @param newest the last entry of the leader
     */
    record Delivery(long sent, long stored, long newest) {}

    synchronized Follower add(long now) {
        Follower follower = new Follower(now);
        followers.add(follower);
        return follower;
    }

    synchronized void remove(Follower follower) {
        followers.remove(follower);
    }

    /** Lets it rest, if enough others that do not had these entries before it. */
    synchronized void delivered(Follower follower, Delivery delivery) {
        int quicker = 0;
        for (Follower other : followers) {
            if (other != follower && !other.spare && other.stored >= delivery.stored) {
                quicker++;
            }
        }
        follower.stored = delivery.stored;
        follower.spare = quicker >= (followers.size() + 1) / 2
                && delivery.newest - delivery.stored <= MOST_BEHIND
                && delivery.sent - follower.writesUntil >= 0;
        follower.restsUntil = delivery.sent + REST.toNanos();
    }

    /** It passed a write on, and answers that when it has the entry itself. */
    synchronized void writes(Follower follower, long now) {
        follower.spare = false;
        follower.writesUntil = now + REST.toNanos();
    }

    /** It was told that more is agreed. */
    synchronized void told(Follower follower, long now) {
        follower.nextNews = now + REST.toNanos();
    }

    /** Whether a message with entries tells it all that is agreed, or only what it knows. */
    synchronized boolean isNewsDue(Follower follower, long now) {
        return now - follower.nextNews >= 0 || now - follower.writesUntil < 0;
    }

    /** Nanoseconds for which it still rests; 0 = it does not. */
    synchronized long rest(Follower follower, long now) {
        return follower.spare ? Math.max(0, follower.restsUntil - now) : 0;
    }
}
