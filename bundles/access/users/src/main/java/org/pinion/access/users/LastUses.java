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
package org.pinion.access.users;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the times at which tokens were used, at a low rate, so that many users who arrive at once do not slow down pins. A time
 * that cannot be written is dropped; the token reports a new one later. Any thread; never blocks.
 */
final class LastUses {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.users");
    private static final int WRITES_PER_ROUND = 20;
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final int MAX_PENDING = 50_000;

    private final UserStore store;
    private final Lane lane;

    // Guarded by this. A round is scheduled exactly while there are entries.
    private final Map<String, Instant> pending = new LinkedHashMap<>();

    LastUses(UserStore store, Lane lane) {
        this.store = store;
        this.lane = lane;
    }

    synchronized void used(String tokenId, Instant time) {
        if (pending.isEmpty()) {
            lane.schedule(ROUND, this::writeRound);
        }
        if (pending.size() < MAX_PENDING) {
            pending.put(tokenId, time);
        }
    }

    /** The last use that any peer has written, or that this peer is about to write. It may block on the disk. */
    Optional<Instant> of(String tokenId) {
        Instant unwritten;
        synchronized (this) {
            unwritten = pending.get(tokenId);
        }
        return unwritten == null ? store.lastUse(tokenId) : Optional.of(unwritten);
    }

    private void writeRound() {
        takeRound()
                .forEach((id, time) -> store.setLastUse(id, time).whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.debug("the last use of the token {} was not recorded", id, failure);
                    }
                }));
    }

    private synchronized Map<String, Instant> takeRound() {
        Map<String, Instant> round = new HashMap<>();
        pending.entrySet().stream().limit(WRITES_PER_ROUND).forEach(use -> round.put(use.getKey(), use.getValue()));
        round.keySet().forEach(pending::remove);
        if (!pending.isEmpty()) {
            lane.schedule(ROUND, this::writeRound);
        }
        return round;
    }
}
