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
package org.pinion.maintenance.failures;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.failures.CopyInspector.Copy;
import org.pinion.maintenance.failures.FailedPin.PeerFailure;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.rpc.RpcMethods;

/**
 * The failed pins of the cluster, in the order of their CIDs. It reads the merged statuses of all peers, and asks the peers
 * about their copies in batches. A peer that does not answer is waited for only once.
 */
final class FailureSurvey implements Cursor<FailedPin> {
    static final int BATCH = 64;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A failed pin is queued or pinning while it is retried, which can be most of the time. */
    private static final StatusFilter CANDIDATES = new StatusFilter(
            TrackerStatus.PIN_ERROR.bit() | TrackerStatus.PIN_QUEUED.bit() | TrackerStatus.PINNING.bit());

    private final FailureServices services;
    private final Cursor<GlobalPinInfo> statuses;
    private final Set<PeerId> unanswered = ConcurrentHashMap.newKeySet();

    /** Peers of IPFS Cluster and of earlier releases. */
    private final Set<PeerId> withoutInspector = ConcurrentHashMap.newKeySet();

    private final Deque<FailedPin> ready = new ArrayDeque<>();
    private boolean ended;

    private FailureSurvey(FailureServices services, Cursor<GlobalPinInfo> statuses) {
        this.services = services;
        this.statuses = statuses;
    }

    static FailureSurvey ofAll(FailureServices services) {
        return new FailureSurvey(services, services.statuses().get().statusAll(CANDIDATES));
    }

    /** Has one element if the pin has failed. */
    static FailureSurvey of(FailureServices services, Cid cid) {
        GlobalPinInfo status =
                services.statuses().get().status(cid).toCompletableFuture().join();
        return new FailureSurvey(services, Cursor.of(List.of(status)));
    }

    /** The peers whose failures or copies are missing from the elements so far. */
    Set<PeerId> unanswered() {
        return Set.copyOf(unanswered);
    }

    @Override
    public @Nullable FailedPin next() {
        while (ready.isEmpty() && !ended) {
            Map<Pin, GlobalPinInfo> batch = new LinkedHashMap<>();
            while (batch.size() < BATCH && !ended) {
                GlobalPinInfo status = statuses.next();
                ended = status == null;
                if (status != null && status.peers().values().stream().anyMatch(peer -> failedAttempts(peer) >= 0)) {
                    services.pins().get().get(status.cid()).ifPresent(pin -> batch.put(pin, status));
                }
            }
            // An empty batch still finds the peers that do not answer.
            inspect(batch);
        }
        return ready.poll();
    }

    /** How many attempts have failed; negative if the status shows no failure. */
    private static int failedAttempts(PeerPinStatus peer) {
        if (peer.status() == TrackerStatus.PIN_ERROR) {
            return peer.attemptCount();
        }
        int ended = peer.attemptCount() - (peer.status() == TrackerStatus.PINNING ? 1 : 0);
        return ended > 0 && CANDIDATES.matches(peer.status()) ? ended : -1;
    }

    private void inspect(Map<Pin, GlobalPinInfo> batch) {
        Set<PeerId> peers = new TreeSet<>(services.names().get().members());
        Map<String, Object> depths = new LinkedHashMap<>();
        for (Pin pin : batch.keySet()) {
            peers.addAll(pin.allocations());
            depths.put(pin.cid().toString(), pin.maxDepth());
        }
        Map<PeerId, CompletableFuture<Map<String, Object>>> responses = new TreeMap<>();
        peers.forEach(peer -> responses.put(peer, ask(peer, depths, batch.keySet())));
        Set<PeerId> members = Set.copyOf(services.names().get().members());
        batch.forEach((pin, status) -> {
            Map<PeerId, Copy> copies = new TreeMap<>();
            List<PeerFailure> failures = new ArrayList<>();
            responses.forEach((peer, response) -> {
                Map<?, ?> found = response.join().get(pin.cid().toString()) instanceof Map<?, ?> map ? map : Map.of();
                if (members.contains(peer) || pin.allocations().contains(peer)) {
                    copies.put(peer, copyOf(found));
                }
                failure(peer, status.peers().get(peer), found).ifPresent(failures::add);
            });
            failures.sort(Comparator.comparing(PeerFailure::since));
            if (!failures.isEmpty()) {
                ready.add(new FailedPin(pin, failures, copies));
            }
        });
        responses.values().forEach(CompletableFuture::join);
    }

    private static Copy copyOf(Map<?, ?> found) {
        return Arrays.stream(Copy.values())
                .filter(copy -> copy.name().equals(found.get("copy")))
                .findFirst()
                .orElse(Copy.UNKNOWN);
    }

    private Optional<PeerFailure> failure(PeerId peer, @Nullable PeerPinStatus status, Map<?, ?> found) {
        if (status != null && status.status() == TrackerStatus.CLUSTER_ERROR) {
            unanswered.add(peer);
        }
        if (status == null || failedAttempts(status) < 0) {
            return Optional.empty();
        }
        boolean active = status.status() != TrackerStatus.PIN_ERROR;
        String error = active && found.get("error") instanceof String last ? last : status.error();
        Instant since = found.get("since") instanceof Long millis
                ? Instant.ofEpochMilli(millis)
                : Objects.requireNonNullElse(
                        status.timestamp(), services.executors().clock().instant());
        return Optional.of(new PeerFailure(peer, error, failedAttempts(status), since, active));
    }

    /** Completes with the response of the peer's {@link CopyInspector}, which is empty if it did not answer. */
    private CompletableFuture<Map<String, Object>> ask(PeerId peer, Map<String, Object> depths, Set<Pin> pins) {
        if (unanswered.contains(peer)) {
            return CompletableFuture.completedFuture(Map.of());
        }
        CompletableFuture<Map<String, Object>> response = withoutInspector.contains(peer)
                ? askTracker(peer, pins)
                : services.queries()
                        .get()
                        .call(peer, CopyInspector.NAME, Map.of("depths", depths), TIMEOUT)
                        .exceptionallyCompose(failure -> {
                            if (ClusterException.of(failure).code() != ErrorCode.NOT_SUPPORTED) {
                                return CompletableFuture.failedFuture(failure);
                            }
                            withoutInspector.add(peer);
                            return askTracker(peer, pins);
                        });
        return response.exceptionally(failure -> {
            unanswered.add(peer);
            return Map.of();
        });
    }

    /** A peer without the inspector reports only on the pins that are allocated to it. */
    private CompletableFuture<Map<String, Object>> askTracker(PeerId peer, Set<Pin> pins) {
        Map<String, Object> response = new ConcurrentHashMap<>();
        CompletableFuture<?>[] all = pins.stream()
                .map(pin -> copyByStatus(peer, pin)
                        .thenAccept(copy -> response.put(pin.cid().toString(), Map.of("copy", copy.name()))))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(all).thenApply(done -> response);
    }

    private CompletableFuture<Copy> copyByStatus(PeerId peer, Pin pin) {
        if (pin.isRemote(peer)) {
            return CompletableFuture.completedFuture(Copy.NONE);
        }
        return services.rpc()
                .<@Nullable PinInfo>call(rpc -> rpc.call(peer, RpcMethods.TRACKER_STATUS, pin.cid(), TIMEOUT))
                .toCompletableFuture()
                .thenApply(info -> {
                    TrackerStatus status = info == null
                            ? TrackerStatus.UNDEFINED
                            : info.status().status();
                    if (status == TrackerStatus.CLUSTER_ERROR || status == TrackerStatus.UNDEFINED) {
                        return Copy.UNKNOWN;
                    }
                    return status == TrackerStatus.PINNED ? Copy.COMPLETE : Copy.NONE;
                });
    }

    @Override
    public void close() {
        statuses.close();
    }
}
