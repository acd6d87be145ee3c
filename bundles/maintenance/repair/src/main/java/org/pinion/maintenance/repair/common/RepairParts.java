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
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.OwnerLookup;
import org.pinion.toolkit.internal.StorageRule;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobBuilder;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.internal.GroupScans;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.LoggerFactory;

/** This peer and the components that the controller works with. Each of them may be absent for a while. */
public final class RepairParts {
    public final PeerId self;
    public final Executors executors;
    public final Part<ClusterConfig> config;
    public final Part<PinState> state;
    public final Part<Consensus> consensus;
    public final Part<Quorum> quorum;
    public final Part<Datastore> store;
    public final Part<Monitor> monitor;
    public final Part<ReplicaMover> mover;
    public final Part<Placement> placement;
    public final Queries queries;
    public final Part<PeerNames> names;
    public final Part<Allocator> allocator;
    public final Part<PinGroups> groups;
    public final Part<PinChanges> changes;
    public final GroupScans scans;
    public final CopySpace space;
    private final Parts parts;
    private final Part<Members> members;
    private final Part<PinSizes> sizes;

    private final Part<EventLog> events;
    private final Part<OwnerLookup> owners;
    private final Guards guards;

    public RepairParts(PeerId self, Executors executors, Parts parts) {
        this.self = self;
        this.executors = executors;
        this.parts = parts;
        config = parts.of(ClusterConfig.class);
        state = parts.of(PinState.class);
        consensus = parts.of(Consensus.class);
        quorum = parts.of(Quorum.class);
        store = parts.of(Datastore.class);
        monitor = parts.of(Monitor.class);
        mover = parts.of(ReplicaMover.class);
        placement = parts.of(Placement.class);
        queries = new Queries(parts);
        names = parts.of(PeerNames.class);
        members = parts.of(Members.class);
        sizes = parts.of(PinSizes.class);
        allocator = parts.of(Allocator.class);
        groups = parts.of(PinGroups.class);
        changes = parts.of(PinChanges.class);
        scans = new GroupScans(parts, executors);
        space = new CopySpace(parts);
        events = parts.of(EventLog.class);
        owners = parts.of(OwnerLookup.class);
        guards = new Guards(parts);
    }

    /** Begins the definition of a job that ends with the bundle. */
    public JobBuilder job(String name, JobScope scope) {
        return Job.define(name, scope, parts, executors);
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

    /** The bytes of one copy; 0 if they are unknown. */
    public long size(Cid cid) {
        PinSizes known = sizes.now();
        return known == null ? 0 : known.size(cid).orElse(0);
    }

    /** The name of a peer, or its ID. */
    public String name(PeerId peer) {
        PeerNames known = names.now();
        return known == null ? peer.toString() : known.name(peer);
    }

    /** The names of the first few peers, for a message. */
    public String names(Collection<PeerId> peers) {
        return ReportTexts.firstOf(peers.stream().sorted().map(this::name).toList(), 3);
    }

    /** Logs a change of state and publishes it as an event. */
    public void announce(String type, String message) {
        LoggerFactory.getLogger("org.pinion.maintenance.repair").info("{}", message);
        EventLog log = events.now();
        if (log != null) {
            log.publish(new Event(type, Map.of("message", message)));
        }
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
