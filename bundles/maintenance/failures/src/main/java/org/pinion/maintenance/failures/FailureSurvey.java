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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.failures.CopyInspector.Copy;
import org.pinion.maintenance.failures.CopyInspector.Depths;
import org.pinion.maintenance.failures.CopyInspector.Report;
import org.pinion.maintenance.failures.CopyInspector.Reports;
import org.pinion.maintenance.failures.SurveyedPin.PeerFailure;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.toolkit.query.PeerOutcome;

/**
 * The failed pins of the cluster, in the order of their CIDs. It reads the merged statuses of all peers, and asks the peers
 * about their copies in batches. A peer that does not answer is waited for only once.
 */
final class FailureSurvey implements Cursor<SurveyedPin> {
    static final int BATCH = 64;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A failed pin is queued or pinning while it is retried, which can be most of the time. */
    private static final StatusFilter CANDIDATES = new StatusFilter(
            TrackerStatus.PIN_ERROR.bit() | TrackerStatus.PIN_QUEUED.bit() | TrackerStatus.PINNING.bit());

    private final FailureServices services;
    private final Cursor<GlobalPinInfo> statuses;
    private final Set<PeerId> unanswered = ConcurrentHashMap.newKeySet();

    /** Peers of IPFS Cluster and those without this bundle. */
    private final Set<PeerId> withoutInspector = ConcurrentHashMap.newKeySet();

    private final Deque<SurveyedPin> ready = new ArrayDeque<>();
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
                ThreadClock.current().join(services.statuses().get().status(cid).toCompletableFuture());
        return new FailureSurvey(services, Cursor.of(List.of(status)));
    }

    /** The peers whose failures or copies are missing from the elements so far. */
    Set<PeerId> unanswered() {
        return Set.copyOf(unanswered);
    }

    @Override
    public @Nullable SurveyedPin next() {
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
        batch.keySet().forEach(pin -> peers.addAll(pin.allocations()));
        Map<PeerId, Map<Cid, Report>> reports = ask(peers, batch.keySet());
        Set<PeerId> members = Set.copyOf(services.names().get().members());
        batch.forEach((pin, status) -> {
            Map<PeerId, Copy> copies = new TreeMap<>();
            List<PeerFailure> failures = new ArrayList<>();
            peers.forEach(peer -> {
                Report found = reports.getOrDefault(peer, Map.of()).getOrDefault(pin.cid(), Report.of(Copy.UNKNOWN));
                if (members.contains(peer) || pin.allocations().contains(peer)) {
                    copies.put(peer, copyOf(found));
                }
                failure(peer, status.peers().get(peer), found).ifPresent(failures::add);
            });
            failures.sort(Comparator.comparing(PeerFailure::since));
            if (!failures.isEmpty()) {
                ready.add(new SurveyedPin(pin, failures, copies));
            }
        });
    }

    private static Copy copyOf(Report found) {
        return Arrays.stream(Copy.values())
                .filter(copy -> copy.name().equals(found.copy()))
                .findFirst()
                .orElse(Copy.UNKNOWN);
    }

    private Optional<PeerFailure> failure(PeerId peer, @Nullable PeerPinStatus status, Report found) {
        if (status != null && status.status() == TrackerStatus.CLUSTER_ERROR) {
            unanswered.add(peer);
        }
        if (status == null || failedAttempts(status) < 0) {
            return Optional.empty();
        }
        boolean active = status.status() != TrackerStatus.PIN_ERROR;
        String error = active ? Objects.requireNonNullElse(found.error(), status.error()) : status.error();
        Long millis = found.since();
        Instant since = millis != null
                ? Instant.ofEpochMilli(millis)
                : Objects.requireNonNullElse(
                        status.timestamp(), services.executors().clock().instant());
        return Optional.of(new PeerFailure(peer, error, failedAttempts(status), since, active));
    }

    /** What the peers that answered have of the pins. */
    private Map<PeerId, Map<Cid, Report>> ask(Set<PeerId> peers, Set<Pin> pins) {
        Depths request = new Depths(pins.stream().collect(Collectors.toMap(Pin::cid, Pin::maxDepth)));
        List<PeerId> inspectors = peers.stream()
                .filter(peer -> !unanswered.contains(peer) && !withoutInspector.contains(peer))
                .toList();
        Map<PeerId, Map<Cid, Report>> reports = new ConcurrentHashMap<>();
        for (PeerOutcome<Reports> outcome : services.queries().askAll(inspectors, CopyInspector.QUERY, request)) {
            switch (outcome.kind()) {
                case ANSWERED -> reports.put(outcome.peer(), outcome.orThrow().entries());
                case UNSUPPORTED -> withoutInspector.add(outcome.peer());
                case UNREACHABLE, FAILED -> unanswered.add(outcome.peer());
            }
        }
        CompletableFuture<?>[] trackers = peers.stream()
                .filter(peer -> !unanswered.contains(peer) && withoutInspector.contains(peer))
                .map(peer -> askTracker(peer, pins).thenAccept(found -> reports.put(peer, found)))
                .toArray(CompletableFuture<?>[]::new);
        ThreadClock.current().join(CompletableFuture.allOf(trackers));
        return reports;
    }

    /** A peer without the inspector reports only on the pins that are allocated to it. */
    private CompletableFuture<Map<Cid, Report>> askTracker(PeerId peer, Set<Pin> pins) {
        Map<Cid, Report> response = new ConcurrentHashMap<>();
        CompletableFuture<?>[] all = pins.stream()
                .map(pin -> copyByStatus(peer, pin).thenAccept(copy -> response.put(pin.cid(), Report.of(copy))))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(all).thenApply(done -> response).exceptionally(failure -> {
            unanswered.add(peer);
            return Map.of();
        });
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
