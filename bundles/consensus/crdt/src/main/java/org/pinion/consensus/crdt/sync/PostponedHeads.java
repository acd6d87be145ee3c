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
package org.pinion.consensus.crdt.sync;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Lane;

/** Holds back the last announcement of each peer whose heads must not be fetched yet. Confined to the lane. */
public final class PostponedHeads {
    private static final int MAX_PEERS = 256;
    private static final int MAX_HEADS = 256;
    private static final Duration RETRY = Duration.ofMillis(250);

    /** A peer that still runs after this time announces its heads again. */
    private static final int MAX_RETRIES = 480;

    private final Lane lane;
    private final Predicate<PeerId> admitted;
    private final BiConsumer<PeerId, List<Cid>> fetch;
    private final Map<PeerId, List<Cid>> waiting = new BoundedMap<>(MAX_PEERS, false);
    private int retriesLeft;

    /** {@code fetch} gets the heads of a peer once it is admitted. */
    public PostponedHeads(Lane lane, Predicate<PeerId> admitted, BiConsumer<PeerId, List<Cid>> fetch) {
        this.lane = lane;
        this.admitted = admitted;
        this.fetch = fetch;
    }

    public void announced(PeerId author, List<Cid> heads) {
        if (admitted.test(author)) {
            fetch.accept(author, heads);
            return;
        }
        // New nodes come last, and link to those before them.
        waiting.put(author, List.copyOf(heads.subList(Math.max(0, heads.size() - MAX_HEADS), heads.size())));
        if (retriesLeft == 0) {
            lane.schedule(RETRY, this::retry);
        }
        retriesLeft = MAX_RETRIES;
    }

    private void retry() {
        Map<PeerId, List<Cid>> all = Map.copyOf(waiting);
        waiting.keySet().removeIf(admitted);
        retriesLeft = waiting.isEmpty() ? 0 : retriesLeft - 1;
        if (retriesLeft > 0) {
            lane.schedule(RETRY, this::retry);
        }
        all.forEach((author, heads) -> {
            if (!waiting.containsKey(author)) {
                fetch.accept(author, heads);
            }
        });
    }
}
