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
package org.pinion.maintenance.scrub;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.scrub.ScrubRows.Damage;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.QueryHandler;

/** Answers what other peers, and this peer's endpoints, ask about this peer's scrub. Thread-safe; methods block. */
final class ScrubQueries implements QueryHandler {
    static final String NAME = "scrub.request";
    static final int MAX_LISTED_DAMAGE = 1000;

    private final ScrubServices services;
    private final ScrubRows rows;
    private final ScrubScheduler scheduler;

    ScrubQueries(ScrubServices services, ScrubRows rows, ScrubScheduler scheduler) {
        this.services = services;
        this.rows = rows;
        this.scheduler = scheduler;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
        String action = String.valueOf(request.get("action"));
        return Cursor.of(
                switch (action) {
                    case "status" -> List.of(status());
                    case "start" -> {
                        scheduler.start();
                        yield List.of(status());
                    }
                    case "pause" -> {
                        scheduler.pause();
                        yield List.of(status());
                    }
                    case "copy" -> List.of(copy(cid(request)));
                    case "damage" -> List.of(Map.<String, Object>of("damage", damage()));
                    case "block" -> new BlockTransfer(services).parts(cid(request));
                    default -> throw new ClusterException(ErrorCode.NOT_SUPPORTED, "the scrub has no action " + action);
                });
    }

    private static Cid cid(Map<String, Object> request) {
        return Cid.parse(String.valueOf(request.get("cid")));
    }

    private Map<String, Object> status() {
        ScrubPass pass = scheduler.load();
        // Read before the progress: a pass is running before its request is cleared.
        ScrubRows.Requests requests = scheduler.requests();
        ScrubProgress progress = pass.progress();
        boolean running = progress.running;
        boolean paused = requests.pausedUntil().isAfter(services.now());
        // A pass that is requested but has not begun has read nothing yet.
        ScrubProgress counts = requests.start() && !running ? new ScrubProgress() : progress;
        long repaired = counts.repaired.get();
        long unrepaired = pass.repair().unrepaired();
        Map<String, Object> status = new LinkedHashMap<>();
        status.put("state", paused ? "paused" : running || requests.start() ? "running" : "idle");
        status.put("automatic", scheduler.settings().automatic());
        putTime(status, "started", counts.started);
        putTime(status, "finished", progress.finished);
        putTime(
                status,
                "next",
                running || requests.start() ? null : scheduler.nextStart().orElse(null));
        putTime(status, "paused_until", paused ? requests.pausedUntil() : null);
        if (running || requests.start()) {
            long done = Math.max(counts.examined.get() - 1, 0);
            status.put(
                    "percent",
                    Math.min(99, 100 * done / Math.max(services.pins().get().size(), 1)));
        }
        status.put("pins", counts.pins.get());
        status.put("blocks", counts.blocks.get());
        status.put("bytes", counts.bytes.get());
        status.put("skipped", counts.skipped.get());
        status.put("found", repaired + unrepaired);
        status.put("repaired", repaired);
        status.put("unrepairable", unrepaired);
        status.put("error", scheduler.error().isEmpty() ? counts.skipReason : scheduler.error());
        return status;
    }

    private Map<String, Object> copy(Cid cid) {
        Map<String, Object> copy = new LinkedHashMap<>();
        Pin pin = services.pins().get().get(cid).orElse(null);
        if (pin == null || services.node().pinnedDepth(pin).isEmpty()) {
            copy.put("state", "absent");
            return copy;
        }
        long damaged = rows.countDamage(cid);
        Instant verified = rows.verified(cid).orElse(null);
        // The node also knows of damage that was found by ordinary reads.
        boolean intact =
                damaged == 0 && services.ipfs().get().pinStatus(pin).join().isPinned(pin.maxDepth());
        copy.put("state", !intact ? "damaged" : verified == null ? "unverified" : "verified");
        putTime(copy, "verified", verified);
        copy.put("damaged_blocks", damaged);
        return copy;
    }

    private List<Map<String, Object>> damage() {
        List<Map<String, Object>> all = new ArrayList<>();
        try (Cursor<Damage> damage = rows.damage(null)) {
            for (Damage one = damage.next(); one != null && all.size() < MAX_LISTED_DAMAGE; one = damage.next()) {
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("cid", one.root().toString());
                row.put("block", one.block().toString());
                putTime(row, "since", one.since());
                row.put("error", one.reason());
                all.add(row);
            }
        }
        return all;
    }

    private static void putTime(Map<String, Object> document, String key, @Nullable Instant time) {
        if (time != null) {
            document.put(key, time.truncatedTo(ChronoUnit.SECONDS).toString());
        }
    }
}
