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
package org.pinion.cluster.health;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.copies.PinsetDigests;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Reports how many pins have fewer complete copies than they need, or more than they want. It decides when a {@link
 * ReplicaCensus} runs: after a change of the pin set, the members or their problems, and otherwise every {@code
 * pin_recover_interval}, which is when trackers notice lost pins. A long count is followed by a long pause. Any thread.
 */
final class ReplicaCountJob implements PinsetListener, ProblemSource, FigureSource {
    /** The number of ping intervals for which the members must be unchanged, so that a restart raises no alarm. */
    static final int PINGS_UNTIL_SETTLED = 2;
    /** The number of ping intervals that a new pin is given to reach its holders. */
    static final int PINGS_UNTIL_KNOWN = 8;

    /** The pause after a count is this multiple of the time that the count took beyond {@link #NEGLIGIBLE}. */
    private static final int PAUSE_FACTOR = 50;

    private static final Duration NEGLIGIBLE = Duration.ofMillis(300);
    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);
    /** With constant churn the members never settle, so a count waits for at most this many ping intervals. */
    private static final int PINGS_UNTIL_FORCED = 40;

    private final PeerId self;
    private final Executors executors;
    private final LocalPeer peer;
    private final Job job;
    private final Part<ClusterConfig> config;
    private final Part<PinState> state;
    private final MemberSnapshots members;
    private final PinsetDigests digests;
    private final LastingProblem problem;
    private volatile boolean due = true;
    /** Set when there are new pins, which are worth counting once they have had time to reach their holders. */
    private volatile boolean changed;

    private volatile Set<PeerId> live = Set.of();
    private volatile ReplicaCensus.@Nullable Result result;

    /** Guarded by {@code this}, like all fields below. */
    private Set<ProblemDebouncer.ProblemKey> knownProblems = Set.of();

    private long unchangedNanos;
    private long liveSinceNanos;
    private long settledNanos;
    private long countedNanos;
    private long nextNanos;
    private boolean running;

    ReplicaCountJob(LocalPeer peer) {
        self = peer.id();
        executors = peer.executors();
        this.peer = peer;
        config = peer.part(ClusterConfig.class);
        state = peer.part(PinState.class);
        members = MemberSnapshots.of(peer);
        digests = new PinsetDigests(peer);
        problem = new LastingProblem(ProblemCodes.TOO_FEW_COPIES, Duration.ZERO, executors);
        nextNanos = executors.nanoTime();
        settledNanos = nextNanos;
        job = peer.job("health.replicas", JobScope.EVERY_PEER).build(this::step);
    }

    @Override
    public void pinned(Pin pin) {
        changed = true;
        if (!pin.isEverywhere() && !live.containsAll(pin.allocations())) {
            due = true;
        }
    }

    @Override
    public void unpinned(Pin pin) {
        // A count that found a shortage is repeated anyway.
    }

    /**
     * Starts a count in the background if one is due.
     *
     * @param knownProblems the current problems of all peers
     */
    void countIfDue(Set<ProblemDebouncer.ProblemKey> knownProblems) {
        ClusterConfig config = this.config.now();
        ClusterMembership now = members.snapshot();
        PinState state = this.state.now();
        // A peer pings once it is ready; until then it may not know the members.
        if (config == null || !now.knowsTrust() || state == null || !now.isPinging(self)) {
            return;
        }
        digests.sample();
        ClusterSettings settings = config.settings();
        if (begin(members(now, settings).live(), knownProblems, settings)) {
            job.wake();
        }
    }

    private Next step(JobRun run) {
        ClusterSettings settings = config.get().settings();
        long began = executors.nanoTime();
        Duration idle = Duration.ZERO;
        try {
            idle = count(run, members(members.withTrust(Set.of()), settings), settings);
        } catch (RuntimeException e) {
            // The next attempt waits for the pause and for settled members, like any other count.
            due = true;
            run.partlyFailed(e);
        }
        end(began + idle.toNanos(), settings);
        return Next.IDLE;
    }

    PinsetDigests digests() {
        return digests;
    }

    /** This peer comes first because asking it is cheapest. A follower asks nobody else, since nobody has to trust it. */
    private ReplicaCensus.Members members(ClusterMembership now, ClusterSettings settings) {
        Set<PeerId> others = now.othersOnline();
        Set<PeerId> all = new LinkedHashSet<>(List.of(self));
        others.stream().filter(other -> now.of(other).trusted()).forEach(all::add);
        all.addAll(others);
        return new ReplicaCensus.Members(
                all,
                settings.followerMode() ? Set.copyOf(others) : Set.of(),
                other -> now.of(other).trusted());
    }

    private synchronized boolean begin(
            Set<PeerId> liveNow, Set<ProblemDebouncer.ProblemKey> problemsNow, ClusterSettings settings) {
        long now = executors.nanoTime();
        long ping = settings.monitorPingInterval().toNanos();
        if (!liveNow.equals(live)) {
            live = liveNow;
            liveSinceNanos = now;
            due = true;
        }
        if (!problemsNow.equals(knownProblems)
                || now - countedNanos >= settings.pinRecoverInterval().toNanos()) {
            knownProblems = Set.copyOf(problemsNow);
            due = true;
        }
        if (!changed) {
            unchangedNanos = now;
        } else if (now - unchangedNanos >= PINGS_UNTIL_KNOWN * ping) {
            due = true;
        }
        if (now - liveSinceNanos < PINGS_UNTIL_SETTLED * ping && now - settledNanos < PINGS_UNTIL_FORCED * ping) {
            return false;
        }
        settledNanos = now;
        if (!due || running || now - nextNanos < 0) {
            return false;
        }
        running = true;
        due = false;
        changed = false;
        unchangedNanos = now;
        countedNanos = now;
        return true;
    }

    /** Returns the time that was spent on waiting, which earns no pause. */
    private Duration count(JobRun run, ReplicaCensus.Members members, ClusterSettings settings) {
        Instant now = executors.clock().instant();
        Duration grace = settings.monitorPingInterval().multipliedBy(PINGS_UNTIL_KNOWN);
        Predicate<Pin> isNew = pin -> {
            Instant made = pin.timestamp();
            return made != null && Duration.between(made, now).abs().compareTo(grace) < 0;
        };
        ReplicaCensus.Result last = result;
        Set<Cid> earlier = last == null ? Set.of() : last.lacking();
        ReplicaCensus census = new ReplicaCensus(peer, members, isNew, earlier);
        ReplicaCensus.Result found = census.count(digests, run);
        result = found;
        if (found.skippedNew()) {
            changed = true;
        }
        if (!found.lacking().isEmpty() || found.tooMany() > 0) {
            due = true;
        }
        return census.idleTime();
    }

    private synchronized void end(long beganNanos, ClusterSettings settings) {
        long now = executors.nanoTime();
        long rest = Math.min(PAUSE_FACTOR * (now - beganNanos - NEGLIGIBLE.toNanos()), LONGEST_PAUSE.toNanos());
        nextNanos = now + Math.max(settings.monitorPingInterval().toNanos(), rest);
        running = false;
    }

    @Override
    public List<Problem> problems() {
        ReplicaCensus.Result last = result;
        if (last == null || last.tooFew() == 0) {
            return problem.look(null);
        }
        return problem.look((last.tooFew() == 1 ? "1 pin has" : last.tooFew() + " pins have")
                + " fewer complete copies than replication_factor_min requires; for example, ipfs-cluster-ctl status "
                + last.example() + " shows which peers lack one. Start the peers that are offline, and run"
                + " ipfs-cluster-ctl recover for pins that failed. " + RepinningAdvice.of(config.now()));
    }

    @Override
    public List<Figure> figures() {
        ReplicaCensus.Result last = result;
        return last == null
                ? List.of()
                : List.of(
                        Figure.gauge(
                                "pinion_pins_too_few_copies",
                                "Pins with fewer complete copies than their minimum",
                                last.tooFew()),
                        Figure.gauge(
                                "pinion_pins_too_many_copies",
                                "Pins with more complete copies than their maximum",
                                last.tooMany()));
    }
}
