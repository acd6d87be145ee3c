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
package org.pinion.buckets;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;

/**
 * Decides when an owner without its version is no longer a running write. It measures by the monotonic clock, so a restart resets the wait. For one
 * thread; blocks.
 */
final class OrphanWatch {
    /** How long this peer watches an owner without its version. */
    static final Duration AGE = Duration.ofHours(1);

    /** Within this time, the records of a member that is alive have arrived, or this peer knows that it is behind. */
    private static final Duration ARRIVAL = Duration.ofMinutes(2);

    /** Most owners have their version by then, and their tasks can go. */
    private static final Duration USUAL_WRITE = Duration.ofSeconds(30);

    /** A restart loses the watches, and the next look begins them again. */
    private static final Duration POLL = Duration.ofMinutes(10);

    private static final int MAX_WATCHED = 50_000;

    private final BucketTables tables;
    private final Executors executors;
    private final Part<PeerNames> peers;
    private final Map<String, Watch> watches = new HashMap<>();

    private static final class Watch {
        long endNanos;
        boolean hasSeenAllMembers;
    }

    OrphanWatch(BucketTables tables, Parts parts, Executors executors) {
        this.tables = tables;
        this.executors = executors;
        peers = parts.of(PeerNames.class);
    }

    /** When to ask again; zero if the owner may be ended, and empty if it has its version or is gone. */
    Optional<Duration> timeLeft(String ownerKey) {
        BucketReader local = tables.local();
        if (local.claims().at(ObjectRows.PENDING + ownerKey).isEmpty()) {
            watches.remove(ownerKey);
            return Optional.empty();
        }
        if (local.claims().hasEnded(ownerKey)) {
            return Optional.of(Duration.ZERO);
        }
        Watch watch = watches.get(ownerKey);
        if (watch == null) {
            if (watches.size() < MAX_WATCHED) {
                watches.put(ownerKey, extend(new Watch(), AGE));
            }
            return Optional.of(watches.containsKey(ownerKey) ? USUAL_WRITE : AGE);
        }
        long left = watch.endNanos - executors.nanoTime();
        return Optional.of(left > 0 ? Duration.ofNanos(Math.min(left, POLL.toNanos())) : awaitAllMembers(watch));
    }

    /**
     * Under CRDT, an absent member may have the commit of the version, which also ends the object before it. If the owner had ended by its
     * return, the key would lose both.
     */
    private Duration awaitAllMembers(Watch watch) {
        if (tables.checksConditions()) {
            return Duration.ZERO;
        }
        PeerNames members = peers.get();
        boolean hadSeenAll = watch.hasSeenAllMembers;
        watch.hasSeenAllMembers = members.members().stream().allMatch(members::isAlive);
        if (hadSeenAll && watch.hasSeenAllMembers) {
            return Duration.ZERO;
        }
        Duration wait = watch.hasSeenAllMembers ? ARRIVAL : POLL;
        extend(watch, wait);
        return wait;
    }

    private Watch extend(Watch watch, Duration time) {
        watch.endNanos = executors.nanoTime() + time.toNanos();
        return watch;
    }
}
