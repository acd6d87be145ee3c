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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.internal.StorageRule;
import org.pinion.toolkit.internal.StorageRule.Allocation;
import org.pinion.toolkit.internal.StorageSurvey;

/** Asks peers whether they have a complete copy of a pin. Any thread; completions may run on an event loop. */
final class ReplicaSurvey implements ReplicaCheck {
    private static final Duration TIMEOUT = CopyRequests.TIMEOUT.multipliedBy(2);

    /** How long a write waits for holders that it can do without. */
    private static final Duration BRIEF = Duration.ofMillis(500);

    private final PeerId self;
    private final Executors executors;
    private final Part<Monitor> monitor;
    private final Part<Members> members;
    private final Part<ClusterConfig> config;
    private final Part<MemberAgreement> agreement;
    private final Part<Consensus> consensus;
    private final Part<PinOwners> owners;
    private final CopyRequests requests;

    ReplicaSurvey(LocalPeer peer) {
        self = peer.id();
        executors = peer.executors();
        monitor = peer.part(Monitor.class);
        members = peer.part(Members.class);
        config = peer.part(ClusterConfig.class);
        agreement = peer.part(MemberAgreement.class);
        consensus = peer.part(Consensus.class);
        owners = peer.part(PinOwners.class);
        requests = new CopyRequests(peer);
    }

    /** Answers the surveys of other peers from now on. */
    void serve() {
        requests.serve();
    }

    /** The copies that a pin needs; one for a pin that is allocated everywhere. */
    static int required(Pin pin) {
        return StorageRule.minimum(pin.options().replicationMin());
    }

    /**
     * Whether a concurrent version asks for more copies, and the pin has not been adjusted to its owners yet. No copy may go until that
     * review, which this call requests. It may block on the disk.
     */
    boolean mayNeedMore(Pin pin) {
        if (!(consensus.now() instanceof ConditionalConsensus conditional)
                || conditional.read(pin.cid()).all().stream()
                        .noneMatch(version -> version.isEverywhere() || required(version) > required(pin))) {
            return false;
        }
        PinOwners reviewer = owners.now();
        return reviewer == null || !reviewer.review(pin.cid());
    }

    @Override
    public CompletionStage<Boolean> isReplicated(Pin pin) {
        Members known = members.now();
        ClusterConfig own = config.now();
        // A removed peer may have lowered the minimum, or moved the copies to itself.
        if (known == null || own == null || pin.isEverywhere() || !MemberAgreement.allowsDeletion(agreement.now())) {
            return CompletableFuture.completedFuture(false);
        }
        MembershipSnapshot now = known.snapshot();
        Allocation others = new Allocation(false, StorageRule.witnesses(pin.allocations(), self, now, own.settings()));
        return StorageSurvey.take(
                        others,
                        required(pin),
                        now,
                        peers -> ask(pin, peers.size() < required(pin) || mayNeedMore(pin) ? List.of() : peers))
                .thenApply(survey -> survey.status().isStored());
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
        return askAll(List.of(new ReplicaMover.Question(pin, List.copyOf(peers))))
                .get(0);
    }

    /** As {@link #ask}, but only until enough copies are complete. A peer that does not respond within a moment is {@code UNKNOWN}. */
    CompletionStage<Map<PeerId, CopyState>> askBriefly(Pin pin, List<PeerId> peers, int enough) {
        Map<PeerId, CopyState> states = new ConcurrentHashMap<>();
        peers.forEach(peer -> states.put(peer, CopyState.UNKNOWN));
        CompletableFuture<Void> done = new CompletableFuture<>();
        AtomicInteger open = new AtomicInteger(peers.size());
        for (var survey : askAll(peers.stream()
                .map(peer -> new ReplicaMover.Question(pin, List.of(peer)))
                .toList())) {
            var unused = survey.thenAccept(one -> {
                states.putAll(one.states());
                if (open.decrementAndGet() == 0
                        || Collections.frequency(states.values(), CopyState.COMPLETE) >= enough) {
                    done.complete(null);
                }
            });
        }
        return ThreadClock.current().completeOnTimeout(done, BRIEF).thenApply(over -> Map.copyOf(states));
    }

    /** As {@link #ask} for each question. */
    List<CompletionStage<CopySurvey>> askAll(List<ReplicaMover.Question> questions) {
        Set<PeerId> alive = new LinkedHashSet<>();
        questions.forEach(question -> alive.addAll(question.peers()));
        alive.removeIf(peer -> !isAlive(peer));
        List<CompletionStage<CopySurvey>> surveys =
                questions.stream().map(question -> add(question, alive)).toList();
        alive.forEach(requests::flush);
        return surveys;
    }

    private CompletionStage<CopySurvey> add(ReplicaMover.Question question, Set<PeerId> alive) {
        Pin pin = question.pin();
        Map<PeerId, CompletableFuture<CopyReport>> reports = new HashMap<>();
        for (PeerId peer : question.peers()) {
            if (!reports.containsKey(peer)) {
                reports.put(
                        peer,
                        alive.contains(peer)
                                ? requests.add(peer, pin.cid())
                                : CompletableFuture.completedFuture(CopyReport.NONE));
            }
        }
        return ThreadClock.current()
                .completeOnTimeout(
                        CompletableFuture.allOf(reports.values().toArray(CompletableFuture<?>[]::new)), TIMEOUT)
                .thenApply(done -> summarize(pin, reports));
    }

    private CopySurvey summarize(Pin pin, Map<PeerId, CompletableFuture<CopyReport>> reports) {
        Map<PeerId, CopyState> states = new HashMap<>();
        Set<PeerId> unavailable = new LinkedHashSet<>();
        List<CopyReport> ofOthers = new ArrayList<>();
        reports.forEach((peer, call) -> {
            CopyReport report = call.getNow(CopyReport.NONE);
            states.put(peer, report.stateOf(pin));
            if (report.unavailable()) {
                unavailable.add(peer);
            }
            if (report.checked() && !peer.equals(self)) {
                ofOthers.add(report);
            }
        });
        return new CopySurvey(
                states,
                !ofOthers.isEmpty() && ofOthers.stream().noneMatch(report -> report.confirms(pin)),
                unavailable);
    }
}
