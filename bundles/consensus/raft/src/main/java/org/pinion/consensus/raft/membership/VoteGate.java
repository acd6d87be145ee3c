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
package org.pinion.consensus.raft.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Lane;
import org.pinion.toolkit.internal.FounderFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member that started from {@code init_peerset} without a log out of elections. It may have lost entries that it once
 * acknowledged, and its vote could elect a leader that lacks them. It abstains, also across restarts, until the cluster turns out
 * to be new or it has caught up with a leader. An empty majority may have lost what the absent members still have, so it founds a cluster
 * only with the permission of the {@link FounderFile}. Thread-safe.
 *
 * <p>Ratis discounts only the vote of a log that is entirely empty, and only for a candidate that knows of a commit.
 */
public final class VoteGate {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

    private final PeerId self;
    private final RaftTransport transport;
    private final PinStorage storage;
    private final Lane lane;
    private final FounderFile founder;

    /** The last response of each other member. All of them are newer than whatever this peer has lost. */
    private final Map<PeerId, MemberStatus> others = new ConcurrentHashMap<>();

    private volatile boolean abstaining;

    /** The first status of the current leader; later ones would be a moving target. Confined to the lane. */
    private @Nullable MemberStatus target;

    public VoteGate(PeerId self, RaftTransport transport, PinStorage storage, Lane lane, FounderFile founder) {
        this.founder = founder;
        this.self = self;
        this.transport = transport;
        this.storage = storage;
        this.lane = lane;
        abstaining = storage.isAbstaining();
    }

    /** Whether this peer neither votes nor stands for election. */
    public boolean isAbstaining() {
        return abstaining;
    }

    /** Throws {@code UNAVAILABLE} while this peer abstains. */
    public void requireVoter() {
        if (abstaining) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "this peer started without a log and does not vote until it has caught up");
        }
    }

    /** Polls the other members for as long as this peer abstains and the lane is open. Does not block. */
    public void watch(RatisEngine engine) {
        if (!abstaining) {
            return;
        }
        Set<PeerId> members = new TreeSet<>(engine.members());

        members.remove(self);
        CompletableFuture.allOf(members.stream().map(this::poll).toArray(CompletableFuture[]::new))
                .whenComplete((all, unreachable) -> lane.executeAlways(() -> {
                    lane.schedule(POLL_INTERVAL, () -> watch(engine));
                    MemberStatus own = engine.view();
                    if (isNewCluster(own) || hasCaughtUp(own)) {
                        startVoting();
                    }
                }));
    }

    private CompletableFuture<Void> poll(PeerId member) {
        return transport
                .request(member, RequestType.STATUS, new byte[0], STATUS_TIMEOUT)
                .thenAccept(response -> others.put(member, MemberStatus.decode(response)));
    }

    /** Enough members have responded, and none has an entry. Before the first term, an index stands for an imported pin set. */
    private boolean isNewCluster(MemberStatus own) {
        List<MemberStatus> responses = own.members().stream()
                .map(member -> member.equals(self) ? own : others.get(member))
                .filter(status -> status != null && status.members().contains(self))
                .toList();
        return responses.size() > own.members().size() / 2
                && responses.stream().noneMatch(status -> status.term() > 0 && status.last() >= 0)
                && (responses.size() == own.members().size() || mayFound());
    }

    private boolean mayFound() {
        try {
            return founder.allowsFounding();
        } catch (IOException e) {
            LOG.debug(
                    "this peer waits for all members, because it cannot read whether it may found a cluster: {}",
                    e.toString());
            return false;
        }
    }

    /** The leader's commit index would not do, because it may still count a lost acknowledgement of a later entry. */
    private boolean hasCaughtUp(MemberStatus own) {
        MemberStatus leader = own.leader().isEmpty() ? null : others.get(PeerId.parse(own.leader()));
        if (leader == null || leader.term() != own.term() || !leader.leader().equals(own.leader())) {
            return false;
        }
        if (target == null || target.term() != leader.term()) {
            target = leader;
        }
        boolean deposed = others.values().stream()
                .anyMatch(other -> other.members().contains(self) && other.term() > leader.term());
        return !deposed && own.applied() >= target.last();
    }

    private void startVoting() {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        PinStorage.abstaining(batch, false);
        try {
            storage.store().write(batch, Durability.SYNC);
            abstaining = false;
        } catch (ClusterException e) {
            LOG.debug("this peer abstains until its datastore can be written: {}", e.getMessage());
        }
    }
}
