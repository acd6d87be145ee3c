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
package org.pinion.maintenance.repair.common;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.internal.CopyCosts;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.OwnerLookup;
import org.pinion.toolkit.internal.StorageRule;
import org.pinion.toolkit.job.internal.MaintenanceParts;
import org.slf4j.LoggerFactory;

/** This peer and the components that the controller works with. Each of them may be absent for a while. */
public final class RepairParts extends MaintenanceParts {
    public final Part<ClusterConfig> config = of(ClusterConfig.class);
    public final Part<Consensus> consensus = of(Consensus.class);
    public final Part<Quorum> quorum = of(Quorum.class);
    public final Part<Monitor> monitor = of(Monitor.class);
    public final Part<ReplicaMover> mover = of(ReplicaMover.class);
    public final Part<Placement> placement = of(Placement.class);
    public final Part<Allocator> allocator = of(Allocator.class);
    public final Part<PinGroups> groups = of(PinGroups.class);
    public final Part<PinChanges> changes = of(PinChanges.class);

    private final Part<Members> members = of(Members.class);
    private final Part<OwnerLookup> owners = of(OwnerLookup.class);
    private final Part<CopyCosts> costs = of(CopyCosts.class);
    private final Guards guards;

    public RepairParts(PeerId self, Executors executors, Parts parts) {
        super(self, executors, parts);
        guards = new Guards(parts);
    }

    /** The stored version of a pin. Only the expiry job decides that a pin has expired, so it needs its copies until it is removed. */
    public Optional<Pin> currentPin(Cid cid) {
        return state.get().get(cid);
    }

    /** See {@link OwnerLookup#minimumCopies}. May block on the disk. */
    public int minimumCopies(Pin pin) {
        return OwnerMarks.isMarked(pin) ? owners.get().minimumCopies(pin) : PinNeed.min(pin);
    }

    /** See {@link StorageRule#witnesses}. */
    public List<PeerId> witnesses(Collection<PeerId> peers, PeerId holder) {
        return StorageRule.witnesses(
                peers, holder, members.get().snapshot(), config.get().settings());
    }

    /** Whether a denylist blocks a pin, so that no peer could fetch a new copy. */
    public boolean isBlocked(Cid cid) {
        return guards.isKnownToBlock(cid);
    }

    /** The space that copies take. */
    public CopyCosts costs() {
        return Objects.requireNonNullElse(costs.now(), CopyCosts.UNMEASURED);
    }

    /** Logs a change of state and publishes it as an event. */
    public void announce(String type, String message) {
        LoggerFactory.getLogger("org.pinion.maintenance.repair").info("{}", message);
        publish(type, message, Map.of());
    }

    /**
     * Waits for a stage for at most a minute.
     *
     * @throws ClusterException if it fails or times out
     */
    public static <T> T await(CompletionStage<T> stage) {
        return Waits.await(stage, Duration.ofMinutes(1), "a call for the repair");
    }
}
