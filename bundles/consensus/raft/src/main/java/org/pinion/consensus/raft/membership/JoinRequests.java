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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the cluster to add this peer for as long as it is no member, so that a join outlasts a crash of either side, and a member that has lost its
 * log returns by itself. The leader still decides by its trust. Confined to the lane.
 */
public final class JoinRequests {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);

    private final PeerId self;
    private final RatisEngine engine;
    private final MemberManager members;
    private final RaftTransport transport;
    private final Lane lane;
    private final List<PeerId> contacts;
    private String lastFailure = "";

    /** {@code contacts} are the former fellow members, and the peers of {@code --bootstrap}. */
    public JoinRequests(
            PeerId self,
            RatisEngine engine,
            MemberManager members,
            RaftTransport transport,
            Lane lane,
            List<PeerId> contacts) {
        this.self = self;
        this.engine = engine;
        this.members = members;
        this.transport = transport;
        this.lane = lane;
        this.contacts = contacts;
    }

    /** Schedules the next request. A first join has normally ended before it, because the cluster's own call adds the peer. */
    public void schedule() {
        lane.schedule(INTERVAL, this::request);
    }

    private void request() {
        if (members.isRemoved() || (members.isMember() && engine.leader() != null && !engine.isChangingMembers())) {
            return;
        }
        if (members.isMember()) {
            // A new leader may still undo the addition.
            schedule();
            return;
        }
        List<PeerId> asked = Stream.concat(contacts.stream(), engine.members().stream())
                .distinct()
                .filter(peer -> !peer.equals(self))
                .toList();
        var unused = transport
                .statuses(asked, STATUS_TIMEOUT)
                .thenCompose(this::ask)
                .whenComplete((done, failure) -> lane.executeAlways(() -> ended(failure)));
    }

    /** Without a leader the request goes to a member, because the only other one of two has to make room first. */
    private CompletableFuture<byte[]> ask(Map<PeerId, MemberStatus> responses) {
        return responses.entrySet().stream()
                .filter(response ->
                        response.getValue().term() > 0 && !response.getValue().waiting())
                .max(Comparator.comparing(response -> response.getValue().term()))
                .map(newest -> newest.getValue().leader().isEmpty()
                        ? newest.getKey()
                        : PeerId.parse(newest.getValue().leader()))
                .map(asked -> transport.request(asked, RequestType.ADD_PEER, self.bytes(), JOIN_TIMEOUT))
                .orElseGet(() -> CompletableFuture.completedFuture(new byte[0]));
    }

    private void ended(@Nullable Throwable failure) {
        String reason = failure == null
                ? ""
                : String.valueOf(ClusterException.of(failure).getMessage());
        if (!reason.isEmpty() && !reason.equals(lastFailure)) {
            LOG.info("this peer has not been added yet, and keeps asking: {}", reason);
        }
        lastFailure = reason;
        schedule();
    }
}
