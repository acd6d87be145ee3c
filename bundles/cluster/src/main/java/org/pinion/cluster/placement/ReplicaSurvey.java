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
package org.pinion.cluster.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.RpcFailures;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.ThreadClock;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinReconciler;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;

/** Asks peers whether they have a complete copy of a pin. Any thread; completions may run on an event loop. */
final class ReplicaSurvey implements ReplicaCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final PeerId self;
    private final Executors executors;
    private final Part<Monitor> monitor;
    private final Part<RpcClient> rpc;
    private final Part<PinTracker> tracker;

    ReplicaSurvey(LocalPeer peer) {
        self = peer.id();
        executors = peer.executors();
        monitor = peer.part(Monitor.class);
        rpc = peer.part(RpcClient.class);
        tracker = peer.part(PinTracker.class);
    }

    /** The copies that a pin needs; one for a pin that is allocated everywhere. */
    static int required(Pin pin) {
        return Math.max(1, pin.options().replicationMin());
    }

    @Override
    public CompletionStage<Boolean> isReplicated(Pin pin) {
        List<PeerId> others = pin.allocations().stream()
                .filter(peer -> !peer.equals(self) && isAlive(peer))
                .toList();
        if (others.size() < required(pin)) {
            return CompletableFuture.completedFuture(false);
        }
        return ask(pin, others).thenApply(survey -> survey.complete(others) >= required(pin));
    }

    /** Whether a peer's latest ping is still valid. */
    boolean isAlive(PeerId peer) {
        Monitor metrics = monitor.now();
        Instant now = executors.clock().instant();
        return peer.equals(self)
                || metrics != null
                        && metrics.latest("ping", peer)
                                .filter(ping -> !ping.isDiscardable(now))
                                .isPresent();
    }

    /** The state of each of the peers. The stage never fails, and peers without a valid ping are not waited for. */
    CompletionStage<CopySurvey> ask(Pin pin, Collection<PeerId> peers) {
        Map<PeerId, PinInfo> reports = new ConcurrentHashMap<>();
        CompletableFuture<?>[] calls = peers.stream()
                .distinct()
                .filter(this::isAlive)
                .map(peer -> status(pin.cid(), peer)
                        .handle((info, failure) -> info == null ? null : reports.put(peer, info))
                        .toCompletableFuture())
                .map(call -> ThreadClock.current().completeOnTimeout(call, TIMEOUT.multipliedBy(2)))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls).thenApply(done -> summarize(pin, peers, Map.copyOf(reports)));
    }

    private CopySurvey summarize(Pin pin, Collection<PeerId> peers, Map<PeerId, PinInfo> reports) {
        Map<PeerId, CopyState> states = new HashMap<>();
        boolean confirmed = false;
        boolean contradicted = false;
        for (PeerId peer : peers) {
            PinInfo info = reports.get(peer);
            states.put(peer, state(pin, info));
            if (info != null && !peer.equals(self) && info.status().status() != TrackerStatus.CLUSTER_ERROR) {
                boolean same = isSameVersion(pin, info);
                confirmed |= same;
                contradicted |= !same;
            }
        }
        return new CopySurvey(states, contradicted && !confirmed);
    }

    /** An older version of the pin may have been direct where this one is recursive. */
    private static CopyState state(Pin pin, @Nullable PinInfo info) {
        if (info == null || compareVersions(pin, info) < 0) {
            return CopyState.UNKNOWN;
        }
        PeerPinStatus status = info.status();
        return CopyState.of(status.status(), status.error(), status.attemptCount());
    }

    private static boolean isSameVersion(Pin pin, PinInfo info) {
        return info.status().status() != TrackerStatus.UNPINNED
                && compareVersions(pin, info) == 0
                && Set.copyOf(info.allocations()).equals(Set.copyOf(pin.allocations()));
    }

    /** Negative if the report is about an older version; 0 if a timestamp is missing. RPC carries whole seconds only. */
    private static int compareVersions(Pin pin, PinInfo info) {
        Instant reported = info.created();
        Instant expected = pin.timestamp();
        return reported == null || expected == null || reported.getEpochSecond() <= 0
                ? 0
                : Long.compare(reported.getEpochSecond(), expected.getEpochSecond());
    }

    private CompletionStage<@Nullable PinInfo> status(Cid cid, PeerId peer) {
        if (peer.equals(self)) {
            return tracker.call(local -> PinReconciler.verifiedStatus(local, cid));
        }
        return rpc.call(client -> client.call(peer, RpcMethods.TRACKER_VERIFIED_STATUS, cid, TIMEOUT)
                .exceptionallyCompose(failure -> RpcFailures.isUnknownMethod(failure)
                        ? client.call(peer, RpcMethods.TRACKER_STATUS, cid, TIMEOUT)
                        : CompletableFuture.failedFuture(failure)));
    }
}
