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

import java.time.Duration;
import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.RemovedPins;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.query.Queries;

/**
 * Decides whether the copy of a CID that left the pin set is kept, by asking {@link UnpinRetention}. While that service is absent,
 * all such copies stay, because only the trash knows when their retention ends. Runs in the tracker's lane.
 */
public final class UnpinGate {
    /** A bundle that is being started or updated is no problem. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final LastingProblem stopped;
    private final Part<UnpinRetention> retention;
    private final Part<PinState> state;
    private final Part<ClusterConfig> config;
    private final Runnable lookAgain;

    /** Whether a copy was kept only because the service was absent. */
    private volatile boolean postponed;

    /** {@code lookAgain} makes the tracker decide again about all copies that are not in the pin set. */
    public UnpinGate(Executors executors, Lane lane, Parts parts, Runnable lookAgain) {
        stopped = new LastingProblem("trash-stopped", PATIENCE, executors);
        this.lookAgain = lookAgain;
        retention = parts.of(UnpinRetention.class);
        state = parts.of(PinState.class);
        config = parts.of(ClusterConfig.class);
        new Queries(parts)
                .answer(
                        TrashProtocol.EXPECTED,
                        (caller, request) -> new TrashProtocol.Expected(!hasShare() && expectsTrash()));
        retention.listen(() -> lane.executeAlways(this::serviceChanged));
        lane.executeAlways(this::serviceChanged);
    }

    /** Whether the copy of a CID that is not in the pin set stays pinned for now. Any thread. */
    public boolean keeps(Cid cid) {
        if (hasShare()) {
            return false; // unpinned content would displace pins from a follower's share
        }
        UnpinRetention service = retention.now();
        if (service != null) {
            return service.retains(cid);
        }
        boolean expected = expectsTrash();
        postponed = expected;
        return expected;
    }

    private boolean hasShare() {
        ClusterConfig current = config.now();
        return current != null && !current.share().isAll();
    }

    private boolean expectsTrash() {
        PinState pins = state.now();
        return pins == null || (pins instanceof RemovedPins journal && journal.recordsRemovals());
    }

    /** The problem of copies that wait for an absent trash. Any thread; never blocks. */
    public List<Problem> problems() {
        return stopped.look(
                postponed && retention.now() == null
                        ? "the trash is not running, so unpinned content keeps its space; start the feature"
                                + " pinion-maintenance-trash, and to do without it, set maintenance.trash.retention to 0s before you remove it"
                        : null);
    }

    private void serviceChanged() {
        if (retention.now() != null && postponed) {
            postponed = false;
            lookAgain.run();
        }
    }
}
