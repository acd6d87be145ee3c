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
package org.pinion.maintenance.repair.control;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.state.PinState;

/** Reports to the controlling peer which copies this peer cannot store, so that the controller need not poll. Any thread. */
public final class FailureReporter {
    /** The query; its request has the lists {@code no_space} and {@code keeps_failing} of CIDs. */
    public static final String QUERY = "repair.failures";

    private static final int MAX_BATCH = 4096;
    private static final Duration DELAY = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final List<CopyState> REPORTED = List.of(CopyState.NO_SPACE, CopyState.KEEPS_FAILING);

    private final RepairParts parts;
    private final Lane lane;
    private final Supplier<Optional<PeerId>> controller;
    private final Map<Cid, CopyState> unsent = new ConcurrentHashMap<>();
    private final AtomicBoolean planned = new AtomicBoolean();

    public FailureReporter(RepairParts parts, Lane lane, Supplier<Optional<PeerId>> controller) {
        this.parts = parts;
        this.lane = lane;
        this.controller = controller;
    }

    /** Never blocks. A report that is dropped is made again at the pin's next failure. */
    public void failed(Cid cid, CopyState state) {
        if (REPORTED.contains(state) && unsent.size() < MAX_BATCH) {
            unsent.put(cid, state);
            if (planned.compareAndSet(false, true)) {
                lane.schedule(DELAY, this::send);
            }
        }
    }

    private void send() {
        planned.set(false);
        Map<String, List<String>> request = new HashMap<>();
        PinState pins = parts.state.now();
        for (Cid cid : List.copyOf(unsent.keySet())) {
            CopyState state = unsent.remove(cid);
            if (state != null
                    && pins != null
                    && pins.get(cid).filter(PinNeed::isMovable).isPresent()) {
                request.computeIfAbsent(key(state), key -> new ArrayList<>()).add(cid.toString());
            }
        }
        if (!request.isEmpty()) {
            controller
                    .get()
                    .ifPresent(peer -> parts.queries.call(queries -> queries.call(peer, QUERY, request, TIMEOUT)));
        }
    }

    private static String key(CopyState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    /** The copies of a request. */
    public static Map<Cid, CopyState> decode(Map<String, Object> request) {
        Map<Cid, CopyState> copies = new HashMap<>();
        for (CopyState state : REPORTED) {
            if (request.get(key(state)) instanceof List<?> cids) {
                cids.stream().limit(MAX_BATCH).forEach(cid -> copies.put(Cid.parse(String.valueOf(cid)), state));
            }
        }
        return copies;
    }
}
