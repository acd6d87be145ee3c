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
package org.pinion.webhooks;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.health.Problem;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.text.ReportTexts;
import org.pinion.webhooks.WebhookProtocol.Claim;
import org.pinion.webhooks.WebhookProtocol.Sync;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared job whose peer sends all webhooks, and the job with which the others follow it. The sender knows best what was delivered,
 * so another peer offers to run the shared job only while no healthy sender answers. No quorum is needed, so problems are reported
 * also when the consensus is stuck. For the lane, unless noted.
 */
final class SenderJobs {
    static final Duration INTERVAL = Duration.ofSeconds(3);

    /** A sender whose jobs did not run for this long may have been replaced. */
    private static final Duration STALL = Duration.ofSeconds(15);

    /** After a stall, it has this long to reconnect and to find its successor. */
    private static final Duration SUCCESSOR_SEARCH = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.webhooks");

    private final WebhookServices services;
    private final Collection<Subscription> subscriptions;
    private final Job sender;
    private final Job sync;
    private @Nullable ProblemEvents events;
    private Optional<PeerId> otherSender = Optional.empty();
    private @Nullable Long assignedNanos;
    private boolean missedSender;
    private boolean wasUnassigned;
    private long lastSyncNanos;
    private long yieldsUntilNanos;
    private volatile boolean sending;
    private volatile List<Problem> problems = List.of();

    /** The peers that were asked, if no healthy sender has answered twice in a row; otherwise null. */
    private volatile @Nullable List<PeerId> vacantAmong;

    /** Takes a view of the current subscriptions. Any thread. */
    SenderJobs(WebhookServices services, Collection<Subscription> subscriptions) {
        this.services = services;
        this.subscriptions = subscriptions;
        yieldsUntilNanos = services.executors().nanoTime();
        Backoff steady = new Backoff(INTERVAL, INTERVAL);
        sender = services.job("sender", JobScope.ONE_PEER)
                .withoutConsensus()
                .offeredWhile(() -> sending || isVacant())
                .onAssignment(this::assignmentChanged)
                .backoff(steady)
                .build(this::send);
        sync = services.job("sync", JobScope.EVERY_PEER).backoff(steady).buildAsync(this::synchronize);
    }

    /** Both jobs rest while there is no subscription. */
    void subscriptionsChanged() {
        sender.wake();
        sync.wake();
    }

    boolean isSending() {
        return sending;
    }

    /** The sender, if it is another peer that answers. */
    Optional<PeerId> otherSender() {
        return otherSender;
    }

    /** Any thread. */
    List<Problem> problems() {
        return problems;
    }

    /** A peer that has appeared since the last query may be the sender. Any thread. */
    private boolean isVacant() {
        List<PeerId> asked = vacantAmong;
        return asked != null && asked.containsAll(services.otherPeers());
    }

    private ProblemEvents events() {
        if (events == null) {
            events = new ProblemEvents(services, subscriptions);
        }
        return events;
    }

    private void assignmentChanged() {
        if (!sender.isAssigned()) {
            assignedNanos = null;
        }
    }

    private void setSending(boolean now) {
        if (sending != now) {
            sending = now;
            otherSender = Optional.empty();
            LOG.info(now ? "this peer sends the webhooks now" : "this peer no longer sends the webhooks");
            subscriptions.forEach(Subscription::senderChanged);
        }
    }

    private Next send(JobRun run) {
        if (subscriptions.isEmpty()) {
            return Next.IDLE;
        }
        long now = services.executors().nanoTime();
        assignedNanos = Objects.requireNonNullElse(assignedNanos, now);
        // Peers offer at about the same time, and the first has the job only until a better offer arrives.
        if (!sending && now - assignedNanos >= INTERVAL.toNanos() && isVacant()) {
            setSending(true);
        }
        run.progress(sending ? ReportTexts.count(subscriptions.size(), "webhook") : "takes over");
        if (sending) {
            events().report();
        }
        return Next.after(INTERVAL);
    }

    /** A standby asks only the sender, as long as that is healthy. */
    private CompletionStage<Next> synchronize(JobRun run) {
        problems =
                subscriptions.stream().flatMap(one -> one.problems().stream()).toList();
        if (subscriptions.isEmpty()) {
            setSending(false);
            missedSender = false;
            vacantAmong = null;
            return CompletableFuture.completedStage(Next.IDLE);
        }
        checkRole();
        boolean wasSending = sending;
        List<PeerId> peers =
                otherSender.filter(known -> !missedSender).map(List::of).orElseGet(services::otherPeers);
        Sync request = new Sync(wasSending ? "" : events().reported().text(ReportedProblems.Episode::own));
        return services.queries()
                .sendEach(peers, WebhookProtocol.SENDER, peer -> request)
                .thenApplyAsync(
                        outcomes -> {
                            Optional<Claim> claim = follow(outcomes);
                            boolean missed = claim.map(Claim::failing).orElse(true);
                            vacantAmong = missed && missedSender ? peers : null;
                            missedSender = missed;
                            // The sender has adopted this peer's own problems only if the request had them.
                            claim.filter(other -> !wasSending)
                                    .map(Claim::problems)
                                    .ifPresent(events().reported()::copy);
                            subscriptions.forEach(Subscription::forgetDone);
                            return Next.after(INTERVAL);
                        },
                        run.executor());
    }

    /** The role outlasts the assignment by one interval, in which a sender that has stalled can withdraw its offer. */
    private void checkRole() {
        long now = services.executors().nanoTime();
        if (sending && now - lastSyncNanos > STALL.toNanos()) {
            yieldsUntilNanos = now + SUCCESSOR_SEARCH.toNanos();
        }
        lastSyncNanos = now;
        if (wasUnassigned && !sender.isAssigned()) {
            setSending(false);
        }
        wasUnassigned = !sender.isAssigned();
    }

    /** Returns the claim of the peer that this one leaves the sending to. Of two with the job, the assignment decides unless one has stalled. */
    private Optional<Claim> follow(List<PeerOutcome<Claim>> outcomes) {
        boolean mayFollow = !sending || services.executors().nanoTime() - yieldsUntilNanos < 0;
        Optional<PeerOutcome<Claim>> best = outcomes.stream()
                .filter(outcome ->
                        mayFollow && outcome.response().filter(Claim::sending).isPresent())
                .findFirst();
        if (!best.map(PeerOutcome::peer).equals(otherSender)) {
            setSending(false);
            otherSender = best.map(PeerOutcome::peer);
            subscriptions.forEach(Subscription::senderChanged);
        }
        return best.map(PeerOutcome::orThrow);
    }

    Claim answer(Sync request) {
        if (!sending) {
            return new Claim(false, "", false);
        }
        ReportedProblems reported = events().reported();
        reported.adopt(request.problems());
        return new Claim(true, reported.text(episode -> true), sender.failure().isPresent());
    }
}
