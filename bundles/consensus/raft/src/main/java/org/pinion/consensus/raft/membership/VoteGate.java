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

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member that started from {@code init_peerset} without a log out of elections. It may have lost entries that it once
 * acknowledged, and its vote could elect a leader that lacks them. It abstains, also across restarts, until the cluster turns out
 * to be new or it has caught up with a leader. An empty majority may have lost what the absent members still have, so a cluster is new
 * only if all members say so. Thread-safe.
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
    private final VoteEligibility eligibility;

    private volatile boolean abstaining;

    public VoteGate(PeerId self, boolean formerMember, RaftTransport transport, PinStorage storage, Lane lane) {
        eligibility = new VoteEligibility(self, formerMember);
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
                    if (eligibility.mayVote(engine.view())) {
                        startVoting();
                    }
                }));
    }

    private CompletableFuture<Void> poll(PeerId member) {
        return transport.status(member, STATUS_TIMEOUT).thenAccept(response -> eligibility.received(member, response));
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
