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
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.transport.InboundRequests;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the Raft requests of untrusted peers, except for the status. A peer that is joining or was offline may not know its leader yet,
 * so it asks the peers that it trusts whether a newer configuration has the sender. Thread-safe.
 */
public final class TrustGate {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INQUIRY_INTERVAL = Duration.ofMillis(200);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_ASKED = 32;

    private final PeerId self;
    private final RaftTrust trust;
    private final RatisEngine engine;
    private final RaftTransport transport;
    private final LongSupplier nanos;
    /** Only one request waits for an inquiry, so untrusted peers cannot occupy the threads. It guards the two times. */
    private final ReentrantLock inquiring = new ReentrantLock();

    private long nextInquiryNanos;
    private long nextWarningNanos;
    /** The status with the newest configuration that a trusted peer has reported. */
    private final AtomicReference<@Nullable MemberStatus> newest = new AtomicReference<>();

    public TrustGate(PeerId self, RaftTrust trust, RatisEngine engine, RaftTransport transport, LongSupplier nanos) {
        this.self = self;
        this.trust = trust;
        this.engine = engine;
        this.transport = transport;
        this.nanos = nanos;
        nextInquiryNanos = nanos.getAsLong();
        nextWarningNanos = nextInquiryNanos;
    }

    /** Returns a handler that passes on only the permitted requests. */
    public InboundRequests.Handler guard(InboundRequests.Handler handler) {
        return (sender, type, content) -> {
            if (!trust.isTrusted(sender) && !isOpen(sender, type, content) && !isNewMember(sender)) {
                if (type == RequestType.APPEND || type == RequestType.SNAPSHOT) {
                    // A member that has lost its folder has lost its trust too, and still has to report that it is
                    // apart.
                    engine.checkNotAlone(sender);
                }
                trust.require(sender);
            }
            return handler.handle(sender, type, content);
        };
    }

    /** A peer whose removal of itself has taken effect repeats the request if the response was lost. */
    private static boolean isOpen(PeerId sender, RequestType type, byte[] content) {
        return switch (type) {
            case STATUS -> true;
            case REMOVE_PEER -> Arrays.equals(content, sender.bytes());
            case WITH_COMMIT_INDEX -> Arrays.equals(content, RequestType.REMOVE_PEER.prependTo(sender.bytes()));
            default -> false;
        };
    }

    private boolean isNewMember(PeerId sender) {
        if (!isReported(sender) && !engine.isLeader() && inquiring.tryLock()) {
            try {
                if (nanos.getAsLong() - nextInquiryNanos >= 0) {
                    inquire(sender);
                }
            } finally {
                inquiring.unlock();
            }
        }
        return isReported(sender);
    }

    private boolean isReported(PeerId sender) {
        MemberStatus view = newest.get();
        return view != null
                && view.members().contains(sender)
                && (view.membersSince() > engine.membersSince()
                        || engine.members().isEmpty());
    }

    /** Blocks until a trusted peer has confirmed the sender, or all have responded or timed out. */
    private void inquire(PeerId sender) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        CompletableFuture.allOf(Stream.concat(engine.members().stream(), trust.inForce().peers().stream())
                        .distinct()
                        .filter(peer -> !peer.equals(self))
                        .limit(MAX_ASKED)
                        .map(peer -> transport.status(peer, STATUS_TIMEOUT).thenAccept(response -> {
                            newest.accumulateAndGet(response, TrustGate::newer);
                            if (isReported(sender)) {
                                over.complete(null);
                            }
                        }))
                        .toArray(CompletableFuture[]::new))
                .whenComplete((all, unreachable) -> over.complete(null));
        Waits.pause(STATUS_TIMEOUT, over);
        long now = nanos.getAsLong();
        nextInquiryNanos = now + INQUIRY_INTERVAL.toNanos();
        if (!isReported(sender) && engine.leader() == null && now - nextWarningNanos >= 0) {
            nextWarningNanos = now + WARNING_INTERVAL.toNanos();
            LOG.warn(
                    "the raft requests of {} are refused, because no trusted peer confirms that it is a member;"
                            + " if it is one, add it to consensus.raft.trusted_peers in this peer's service.json",
                    sender);
        }
    }

    private static @Nullable MemberStatus newer(@Nullable MemberStatus known, @Nullable MemberStatus reported) {
        return known == null || (reported != null && reported.membersSince() > known.membersSince()) ? reported : known;
    }
}
