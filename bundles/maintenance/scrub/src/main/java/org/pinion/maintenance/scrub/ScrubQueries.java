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

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.maintenance.scrub.ScrubProtocol.Copy;
import org.pinion.maintenance.scrub.ScrubProtocol.Finding;
import org.pinion.maintenance.scrub.ScrubProtocol.Findings;
import org.pinion.maintenance.scrub.ScrubProtocol.Request;
import org.pinion.maintenance.scrub.ScrubProtocol.Status;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;

/** Answers what other peers, and this peer's endpoints, ask about this peer's scrub. Thread-safe; methods block. */
final class ScrubQueries {

    static final int MAX_LISTED_DAMAGE = 1000;
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(10);

    private final ScrubServices services;
    private final ScrubRows rows;
    private final ScrubJob job;

    ScrubQueries(ScrubServices services, ScrubRows rows, ScrubJob job) {
        this.services = services;
        this.rows = rows;
        this.job = job;
    }

    List<Record> answer(Request request) {
        return switch (request.action()) {
            case "status" -> List.of(status());
            case "start" -> {
                job.start();
                yield List.of(status());
            }
            case "pause" -> {
                job.pause();
                yield List.of(status());
            }
            case "copy" -> List.of(copy(cid(request)));
            case "damage" -> List.of(damage());
            case "block" -> List.copyOf(new BlockTransfer(services).parts(cid(request)));
            default ->
                throw new ClusterException(ErrorCode.NOT_SUPPORTED, "the scrub has no action " + request.action());
        };
    }

    private static Cid cid(Request request) {
        return Optional.ofNullable(request.cid())
                .orElseThrow(() ->
                        new ClusterException(ErrorCode.BAD_REQUEST, "the action " + request.action() + " needs a cid"));
    }

    private Status status() {
        ScrubPass pass = job.load();
        // Read before the progress: a pass is running before its request is cleared.
        ScrubRows.Requests requests = job.requests();
        ScrubProgress progress = pass.progress();
        boolean running = progress.running;
        boolean paused = requests.pausedUntil().isAfter(services.now());
        // A pass that is requested but has not begun has read nothing yet.
        ScrubProgress counts = requests.start() && !running ? new ScrubProgress() : progress;
        long repaired = counts.repaired.get();
        long unrepaired = pass.repair().unrepaired();
        boolean active = running || requests.start();
        long done = Math.max(counts.examined.get() - 1, 0);
        return new Status(
                paused ? "paused" : active ? "running" : "idle",
                job.settings().automatic(),
                inSeconds(counts.started),
                inSeconds(progress.finished),
                active ? null : inSeconds(job.nextStart().orElse(null)),
                paused ? inSeconds(requests.pausedUntil()) : null,
                active ? Math.min(99, 100 * done / Math.max(services.state.get().size(), 1)) : null,
                counts.pins.get(),
                counts.blocks.get(),
                counts.bytes.get(),
                counts.skipped.get(),
                repaired + unrepaired,
                repaired,
                unrepaired,
                job.error().isEmpty() ? counts.skipReason : job.error());
    }

    private Copy copy(Cid cid) {
        Pin pin = services.state.get().get(cid).orElse(null);
        if (pin == null || services.node().pinnedDepth(pin).isEmpty()) {
            return new Copy("absent", null, null);
        }
        long damaged = rows.countDamage(cid);
        Instant verified = rows.verified(cid).orElse(null);
        // The node also knows of damage that was found by ordinary reads.
        boolean intact = damaged == 0
                && Waits.awaitOrCancel(
                                services.ipfs.get().pinStatus(pin), NODE_TIMEOUT, "asking the IPFS node for " + cid)
                        .isPinned(pin.maxDepth());
        return new Copy(
                !intact ? "damaged" : verified == null ? "unverified" : "verified", inSeconds(verified), damaged);
    }

    private Findings damage() {
        return new Findings(rows.damage(null)
                .map(one ->
                        new Finding(one.root(), one.block(), one.since().truncatedTo(ChronoUnit.SECONDS), one.reason()))
                .take(MAX_LISTED_DAMAGE));
    }

    private static @Nullable Instant inSeconds(@Nullable Instant time) {
        return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS);
    }
}
