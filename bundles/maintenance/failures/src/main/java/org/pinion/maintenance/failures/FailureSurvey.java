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

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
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
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.toolkit.job.internal.MaintenanceParts;
import org.pinion.toolkit.query.PeerOutcome;

/**
 * The failed pins of the cluster, in the order of their CIDs. It reads the merged statuses of all peers, and asks the peers
 * about their copies in batches. A peer that does not answer is waited for only once.
 */
final class FailureSurvey implements Cursor<SurveyedPin> {
    static final int BATCH = 64;

    /** A failed pin is queued or pinning while it is retried, which can be most of the time. */
    private static final StatusFilter CANDIDATES = new StatusFilter(
            TrackerStatus.PIN_ERROR.bit() | TrackerStatus.PIN_QUEUED.bit() | TrackerStatus.PINNING.bit());

    private final MaintenanceParts services;
    private final Cursor<GlobalPinInfo> statuses;
    private final Set<PeerId> unanswered = new HashSet<>();

    /** Peers of IPFS Cluster and those without this bundle. */
    private final Set<PeerId> withoutInspector = new HashSet<>();

    private final Deque<SurveyedPin> ready = new ArrayDeque<>();
    private boolean ended;

    private FailureSurvey(MaintenanceParts services, Cursor<GlobalPinInfo> statuses) {
        this.services = services;
        this.statuses = statuses;
    }

    static FailureSurvey ofAll(MaintenanceParts services) {
        return new FailureSurvey(services, services.of(PinStatuses.class).get().statusAll(CANDIDATES));
    }

    /** Has one element if the pin has failed. */
    static FailureSurvey of(MaintenanceParts services, Cid cid) {
        GlobalPinInfo status = ThreadClock.current()
                .join(services.of(PinStatuses.class).get().status(cid).toCompletableFuture());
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
                    services.state.get().get(status.cid()).ifPresent(pin -> batch.put(pin, status));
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
        Set<PeerId> peers = new TreeSet<>(services.names.get().members());
        batch.keySet().forEach(pin -> peers.addAll(pin.allocations()));
        Map<PeerId, Map<Cid, Report>> reports = ask(peers, batch.keySet());
        Set<PeerId> members = Set.copyOf(services.names.get().members());
        batch.forEach((pin, status) -> {
            Map<PeerId, Copy> copies = new TreeMap<>();
            List<PeerFailure> failures = new ArrayList<>();
            peers.forEach(peer -> {
                Report found = reports.getOrDefault(peer, Map.of()).getOrDefault(pin.cid(), Report.of(Copy.UNKNOWN));
                if (members.contains(peer) || pin.allocations().contains(peer)) {
                    copies.put(peer, found.copy());
                }
                failure(peer, status.peers().get(peer), found).ifPresent(failures::add);
            });
            failures.sort(Comparator.comparing(PeerFailure::since));
            if (!failures.isEmpty()) {
                ready.add(new SurveyedPin(pin, failures, copies));
            }
        });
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
                : Objects.requireNonNullElse(status.timestamp(), services.now());
        return Optional.of(new PeerFailure(peer, error, failedAttempts(status), since, active));
    }

    /** What the peers that answered have of the pins. */
    private Map<PeerId, Map<Cid, Report>> ask(Set<PeerId> peers, Set<Pin> pins) {
        Depths request = new Depths(pins.stream().collect(Collectors.toMap(Pin::cid, Pin::maxDepth)));
        List<PeerId> inspectors = peers.stream()
                .filter(peer -> !unanswered.contains(peer) && !withoutInspector.contains(peer))
                .toList();
        Map<PeerId, Map<Cid, Report>> reports = new HashMap<>();
        for (PeerOutcome<Reports> outcome : services.queries.askAll(inspectors, CopyInspector.QUERY, request)) {
            switch (outcome.kind()) {
                case ANSWERED -> reports.put(outcome.peer(), outcome.orThrow().entries());
                case UNSUPPORTED -> withoutInspector.add(outcome.peer());
                case UNREACHABLE, FAILED -> unanswered.add(outcome.peer());
            }
        }
        survey(
                withoutInspector.stream()
                        .filter(peer -> !unanswered.contains(peer))
                        .toList(),
                List.copyOf(pins),
                reports);
        return reports;
    }

    /** A peer without the inspector takes part in the controller's survey, which covers only the pins that are allocated to it. */
    private void survey(List<PeerId> peers, List<Pin> pins, Map<PeerId, Map<Cid, Report>> reports) {
        List<CompletionStage<CopySurvey>> surveys = services.of(ReplicaMover.class)
                .get()
                .surveyAll(pins.stream()
                        .map(pin -> new ReplicaMover.Question(
                                pin,
                                peers.stream()
                                        .filter(peer -> !pin.isRemote(peer))
                                        .toList()))
                        .toList());
        for (int i = 0; i < pins.size(); i++) {
            Pin pin = pins.get(i);
            CopySurvey survey = ThreadClock.current().join(surveys.get(i).toCompletableFuture());
            for (PeerId peer : peers) {
                Copy copy = switch (survey.state(peer)) {
                    case COMPLETE -> Copy.COMPLETE;
                    case UNKNOWN -> pin.isRemote(peer) ? Copy.NONE : Copy.UNKNOWN;
                    default -> Copy.NONE;
                };
                reports.computeIfAbsent(peer, any -> new HashMap<>()).put(pin.cid(), Report.of(copy));
            }
        }
    }

    @Override
    public void close() {
        statuses.close();
    }
}
