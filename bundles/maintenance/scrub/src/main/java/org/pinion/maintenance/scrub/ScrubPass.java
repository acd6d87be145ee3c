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

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.internal.ScrubbableStore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.internal.Scan;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the pin set through the {@link PinVerifier} in small steps, and stores its position. Used by the scrub's job. */
final class ScrubPass {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.scrub");
    private static final int PINS_AT_ONCE = 128;

    /** What asking the node whether it holds a pin counts as. */
    private static final int LOOKUP_COST = 4 << 10;

    private final ScrubServices services;
    private final ScrubRows rows;
    private final ScrubProgress progress;
    private final DamageRepair repair;
    private final PinVerifier verifier;
    private final Scan<Cid, Pin> scan;
    private final Deque<Pin> upcoming = new ArrayDeque<>();
    private boolean mayHaveQueued = true;

    /** What is left of the datastore's part of the pass; null before it has begun. */
    private @Nullable Cursor<Long> files;

    private boolean filesDone;

    /** Loads the stored position; blocks on the disk. */
    ScrubPass(ScrubServices services, ScrubRows rows) {
        scan = services.allPins();
        this.services = services;
        this.rows = rows;
        progress = rows.progress();
        repair = new DamageRepair(services, rows, progress);
        verifier = new PinVerifier(services, rows, progress, repair);
    }

    /** Any thread. */
    ScrubProgress progress() {
        return progress;
    }

    /** Any thread. */
    DamageRepair repair() {
        return repair;
    }

    void begin() {
        rows.deleteEntered();
        progress.begin(services.now());
        upcoming.clear();
        filesDone = false;
        verifier.forgetBlocks();
        checkpoint();
        LOG.info("scrub started");
        services.publish("scrub.started", "scrub started", Map.of());
    }

    void checkpoint() {
        rows.checkpoint(progress, verifier.walk());
    }

    /** Does a small piece of work, and returns the bytes to pace; -1 if there is nothing to do now. */
    long step(JobRun run) {
        if (repair.due().filter(at -> !at.isAfter(services.now())).isPresent()) {
            mayHaveQueued = true;
            repair.retryNext();
            checkpoint();
            return PinVerifier.MIN_BLOCK_COST;
        }
        ResumableWalk walk = verifier.walk();
        if (walk != null) {
            long repaired = progress.repaired.get();
            long cost = verifier.verifyNext(walk);
            if (progress.repaired.get() != repaired) {
                checkpoint();
            }
            return cost;
        }
        Cid queued = mayHaveQueued ? rows.takeQueued() : null;
        mayHaveQueued = queued != null;
        if (queued != null) {
            verifier.forgetBlocks();
            services.state.get().get(queued).ifPresent(verifier::begin);
        } else if (progress.running && progress.position == null && !filesDone) {
            return verifyNextFile();
        } else if (progress.running) {
            nextPin(run);
        } else {
            verifier.forgetBlocks();
            return -1;
        }
        return LOOKUP_COST;
    }

    /** Precedes the pins, whose blocks may come from the datastore's cache. A restart repeats it. */
    private long verifyNextFile() {
        if (files == null) {
            files = services.store.get() instanceof ScrubbableStore store ? store.beginScrub() : Cursor.empty();
        }
        Cursor<Long> current = files;
        try {
            Long bytes = current.next();
            if (bytes != null) {
                return bytes;
            }
            filesDone = true;
        } catch (CorruptDataException corrupt) {
            String message = "the scrub found damage that it cannot repair: " + corrupt.getMessage();
            LOG.error("{}", message);
            services.publish("scrub.damaged", message, Map.of());
            return LOOKUP_COST;
        } catch (ClusterException unavailable) {
            files = null;
            current.close();
            throw unavailable;
        }
        files = null;
        current.close();
        return 0;
    }

    private void nextPin(JobRun run) {
        boolean ended = false;
        if (upcoming.isEmpty() && run.pause(scan.next().delay().orElseThrow())) {
            scan.seek(progress.position);
            ended = scan.advance(pin -> upcoming.add(pin) && upcoming.size() < PINS_AT_ONCE);
        }
        Pin pin = upcoming.peek();
        if (pin == null) {
            if (ended) {
                finish();
            }
            return;
        }
        verifier.begin(pin);
        progress.position = upcoming.remove().cid();
        progress.examined.incrementAndGet();
    }

    private void finish() {
        PinState pins = services.state.get();
        rows.deleteVerified(cid -> !pins.contains(cid));
        rows.deleteEntered();
        progress.finished = services.now();
        progress.running = false;
        checkpoint();
        long repaired = progress.repaired.get();
        String message = "scrub finished: " + progress.pins + " pins and " + progress.blocks + " blocks read; "
                + (repaired + repair.unrepaired()) + " damaged, " + repaired + " repaired; " + progress.skipped
                + " pins skipped";
        LOG.info("{}", message);
        services.publish("scrub.finished", message, Map.of());
    }
}
