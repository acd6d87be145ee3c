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
package org.pinion.pintracker.common.retention;

import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.UnpinRetention;
import org.pinion.spi.state.PinState;
import org.pinion.spi.state.RemovedPins;
import org.slf4j.Logger;

/**
 * Decides whether the copy of a CID that left the pin set is kept, by asking {@link UnpinRetention}. It bridges the time in which
 * that service is absent, so that a restart drops no content and an uninstalled bundle leaks none. Runs in the tracker's lane.
 */
public final class UnpinGate {
    private final Logger log;
    private final Lane lane;
    private final Part<UnpinRetention> retention;
    private final Part<PinState> state;
    private final Part<ClusterConfig> config;
    private final Runnable lookAgain;
    private Cancellable absence = () -> {};

    /** Whether a copy was kept only because the service was absent. */
    private volatile boolean postponed;

    /** {@code lookAgain} makes the tracker decide again about all copies that are not in the pin set. */
    public UnpinGate(Logger log, Lane lane, Parts parts, Runnable lookAgain) {
        this.log = log;
        this.lane = lane;
        this.lookAgain = lookAgain;
        retention = parts.of(UnpinRetention.class);
        state = parts.of(PinState.class);
        config = parts.of(ClusterConfig.class);
        retention.listen(() -> lane.executeAlways(this::serviceChanged));
        lane.executeAlways(this::serviceChanged);
    }

    /** Whether the copy of a CID that is not in the pin set stays pinned for now. Any thread. */
    public boolean keeps(Cid cid) {
        ClusterConfig current = config.now();
        if (current != null && !current.share().isAll()) {
            return false; // unpinned content would displace pins from a follower's share
        }
        UnpinRetention service = retention.now();
        if (service != null) {
            return service.retains(cid);
        }
        PinState pins = state.now();
        boolean expected = pins == null || (pins instanceof RemovedPins journal && journal.recordsRemovals());
        if (expected) {
            postponed = true;
        }
        return expected;
    }

    private void serviceChanged() {
        absence.cancel();
        if (retention.now() == null) {
            absence = lane.schedule(UnpinRetention.MAX_ABSENCE, this::stopWaiting);
        } else if (postponed) {
            postponed = false;
            lookAgain.run();
        }
    }

    private void stopWaiting() {
        try {
            if (state.get() instanceof RemovedPins journal && journal.recordsRemovals()) {
                journal.recordRemovals(false);
                log.warn(
                        "the trash has not been running for {} minutes; the content that it kept is unpinned now",
                        UnpinRetention.MAX_ABSENCE.toMinutes());
                postponed = false;
                lookAgain.run();
            }
        } catch (ClusterException e) {
            log.debug("the content of the absent trash is unpinned later: {}", e.getMessage());
            serviceChanged();
        }
    }
}
