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
package org.pinion.api.webui;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.json.PlainJson;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * Pins that failed on some peer, or are tried there again. To find them all peers list their unfinished pins, which takes
 * seconds behind a long queue. So it is done only when somebody asks, once for everybody who does, and again no sooner
 * than after fifty times as long as it took, or a minute while there are any.
 */
final class Stuck {
    private static final StatusFilter WANTED = StatusFilter.parse("pin_error,unpin_error,pinning,queued");
    private static final Set<TrackerStatus> FAILED =
            Set.of(TrackerStatus.PIN_ERROR, TrackerStatus.UNPIN_ERROR, TrackerStatus.UNEXPECTEDLY_UNPINNED);
    /** As many are told; more of them are "many" to people. */
    private static final int MOST = 50;
    /** A long queue is not read to its end. */
    private static final int MOST_READ = 10_000;

    private static final long SHORTEST_PAUSE = Duration.ofSeconds(10).toNanos();
    private static final int REST = 50;
    /** People who put something right want to see it. */
    private static final long LONGEST_PAUSE = Duration.ofMinutes(1).toNanos();

    private final Part<PinStatuses> statuses;
    private final Executors executors;
    private final Workers workers;

    /** The last result and when the next one may be made; guarded by this. */
    private @Nullable List<GlobalPinInfo> found;

    private long next;
    /** What is under way; guarded by this. */
    private @Nullable CompletableFuture<List<GlobalPinInfo>> running;

    /** Looks with threads of those workers, which their owner closes. */
    Stuck(Parts parts, Executors executors, Workers workers) {
        this.statuses = parts.of(PinStatuses.class);
        this.executors = executors;
        this.workers = workers;
    }

    /** {@code GET /ui/api/stuck}: what is known, at once when somebody asked before. */
    CompletionStage<Void> answer(Exchange exchange) {
        return current()
                .thenCompose(pins -> ConsoleBodies.answer(
                        exchange,
                        PlainJson.object(
                                "more",
                                pins.size() >= MOST,
                                "pins",
                                pins.stream().map(Stuck::json).toList())));
    }

    private static Object json(GlobalPinInfo pin) {
        return PlainJson.object("cid", pin.cid(), "name", pin.name());
    }

    private synchronized CompletionStage<List<GlobalPinInfo>> current() {
        CompletableFuture<List<GlobalPinInfo>> search = running;
        if (search == null && (found == null || executors.nanoTime() - next >= 0)) {
            search = workers.call("too many look for pins that failed", this::look);
            running = search;
            search.whenComplete((pins, failure) -> ended(pins));
        }
        List<GlobalPinInfo> known = found;
        return known != null || search == null
                ? CompletableFuture.completedFuture(known == null ? List.of() : known)
                : search;
    }

    private synchronized void ended(@Nullable List<GlobalPinInfo> pins) {
        running = null;
        found = pins == null ? found : pins;
    }

    private List<GlobalPinInfo> look() {
        long began = executors.nanoTime();
        List<GlobalPinInfo> pins = new ArrayList<>();
        int read = 0;
        try (Cursor<GlobalPinInfo> all = statuses.get().statusAll(WANTED)) {
            for (GlobalPinInfo pin = all.next();
                    pin != null && pins.size() < MOST && read < MOST_READ;
                    pin = all.next()) {
                read++;
                if (pin.peers().values().stream().anyMatch(Stuck::isStuck)) {
                    pins.add(pin);
                }
            }
        } finally {
            long now = executors.nanoTime();
            synchronized (this) {
                long rest = Math.max(SHORTEST_PAUSE, REST * (now - began));
                next = now + (pins.isEmpty() ? rest : Math.min(rest, LONGEST_PAUSE));
            }
        }
        return List.copyOf(pins);
    }

    private static boolean isStuck(PeerPinStatus peer) {
        boolean again = peer.attemptCount() > 1
                && (peer.status() == TrackerStatus.PINNING || peer.status() == TrackerStatus.PIN_QUEUED);
        return again || FAILED.contains(peer.status());
    }
}
