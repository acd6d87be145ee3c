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

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;

/**
 * Decides which peer does a piece of background work. One live peer is responsible for it; the others do it if they still see it
 * undone some time later, because that peer may be of an earlier release. For one thread.
 */
final class UpkeepTurns {
    static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final int MAX_REMEMBERED = 10_000;

    private final PeerId self;
    private final Executors executors;
    private final Part<PeerNames> names;
    private final Map<String, Long> firstSeen = new HashMap<>();
    private List<PeerId> peers = List.of();

    UpkeepTurns(PeerId self, RequestServices services) {
        this.self = self;
        executors = services.executors();
        names = services.parts().of(PeerNames.class);
    }

    /** Looks up the live peers, and forgets work that others have done. */
    void refresh() {
        PeerNames directory = names.now();
        peers = directory == null
                ? List.of()
                : directory.live().stream()
                        .filter(PeerNames.Member::controls)
                        .map(PeerNames.Member::peer)
                        .toList();
        long oldest = executors.nanoTime() - PATIENCE.multipliedBy(60).toNanos();
        firstSeen.values().removeIf(seen -> seen - oldest < 0);
    }

    /**
     * Whether this peer should do the work now.
     *
     * @param subject work on the same subject goes to the same peer
     */
    boolean isDue(String subject, String work) {
        if (peers.isEmpty()
                || peers.get(Math.floorMod(subject.hashCode(), peers.size())).equals(self)) {
            return true;
        }
        long now = executors.nanoTime();
        if (firstSeen.size() < MAX_REMEMBERED) {
            firstSeen.putIfAbsent(work, now);
        }
        boolean overdue = now - firstSeen.getOrDefault(work, now) >= PATIENCE.toNanos();
        if (overdue) {
            firstSeen.remove(work);
        }
        return overdue;
    }
}
