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
package org.pinion.cluster.stored;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Lane;

/**
 * Keeps one request in flight for each peer. The CIDs that come up meanwhile share the next one. Owned by a lane.
 */
final class PeerBatches {
    private static final int MAX_QUEUED = 2 * StorageWatcher.MAX_WATCHES;

    private final Lane lane;
    private final BiFunction<PeerId, List<Cid>, CompletionStage<?>> sender;

    /** A peer has an entry while a request to it is in flight. */
    private final Map<PeerId, Set<Cid>> queues = new HashMap<>();

    PeerBatches(Lane lane, BiFunction<PeerId, List<Cid>, CompletionStage<?>> sender) {
        this.lane = lane;
        this.sender = sender;
    }

    /** Returns false if the peer's queue is full. */
    boolean offer(PeerId peer, Cid cid) {
        Set<Cid> queue = queues.get(peer);
        if (queue == null) {
            Set<Cid> first = new LinkedHashSet<>(List.of(cid));
            queues.put(peer, first);
            lane.executeAlways(() -> sendNext(peer, first));
            return true;
        }
        return queue.contains(cid) || (queue.size() < MAX_QUEUED && queue.add(cid));
    }

    private void sendNext(PeerId peer, Set<Cid> queue) {
        List<Cid> batch = queue.stream().limit(WatchProtocol.MAX_BATCH).toList();
        if (batch.isEmpty()) {
            queues.remove(peer);
            return;
        }
        batch.forEach(queue::remove);
        var unused = sender.apply(peer, batch)
                .whenComplete((done, failure) -> lane.executeAlways(() -> sendNext(peer, queue)));
    }
}
