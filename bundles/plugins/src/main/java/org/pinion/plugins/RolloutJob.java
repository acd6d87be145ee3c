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
package org.pinion.plugins;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.plugins.PluginProtocol.Applied;
import org.pinion.plugins.PluginProtocol.Result;
import org.pinion.spi.ClusterException;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;

/** The coordinator: it gives each member its turn, reverts a revision that fails, and has late members catch up. Runs on one peer, in its job. */
final class RolloutJob {
    static final String NO_FEATURE = "it does not run the feature pinion-plugins";
    private static final Next SOON = Next.after(Duration.ofSeconds(5));

    /** A member's tags, settings and files can change without notice. */
    private static final Next LATER = Next.after(Duration.ofSeconds(30));

    private final PluginServices services;
    private final PluginStore store;

    RolloutJob(PluginServices services) {
        this.services = services;
        store = services.store();
    }

    Next step(JobRun run) {
        Next next = Next.IDLE;
        for (String name : store.names()) {
            PluginHistory history = store.history(name);
            services.pins().settle(history);
            PluginRevision unfinished = history.unfinished().orElse(null);
            if (unfinished == null) {
                next = next.orSooner(catchUp(name, run, (member, applied) -> {}) ? LATER : SOON);

            } else {
                run.progress(unfinished.label());
                new Attempt(unfinished, run).advance();
                run.progress("");
                next = Next.NOW;
            }
        }
        return next;
    }

    /** Gives each online member the current revision, and returns whether none has put it off. */
    private boolean catchUp(String name, JobRun run, BiConsumer<MemberState, Applied> results) {
        String current = store.history(name).current().map(PluginRevision::id).orElse("");
        boolean isSettled = true;
        for (MemberState member : services.participation().members()) {
            if (member.online() && !run.isStopping()) {
                Applied applied = apply(member.peer(), name, current, run);
                isSettled &= applied.result() != Result.DEFERRED;
                results.accept(member, applied);
            }
        }
        return isSettled;
    }

    private Applied apply(PeerId peer, String name, String revision, JobRun run) {
        CompletableFuture<PeerOutcome<Applied>> response =
                services.queries().send(peer, PluginProtocol.APPLY, new PluginProtocol.Apply(name, revision));
        // A machine that has lost its power closes no connection.
        while (Waits.pause(Duration.ofSeconds(1), response) && !run.isStopping()) {
            if (services.participation().members().stream()
                    .noneMatch(member -> member.peer().equals(peer) && member.online())) {
                return new Applied(Result.FAILED, "it went offline during its turn");
            }
        }
        PeerOutcome<Applied> outcome = response.getNow(null);
        if (outcome == null) {
            throw new CancellationException("another peer continues the rollout");
        }
        return switch (outcome.kind()) {
            case ANSWERED -> outcome.orThrow();
            case UNSUPPORTED -> new Applied(Result.EXCLUDED, NO_FEATURE);
            case UNREACHABLE -> new Applied(Result.FAILED, "it stopped responding during its turn: " + outcome.error());
            case FAILED -> new Applied(Result.FAILED, outcome.error());
        };
    }

    /** This coordinator's work on one revision. */
    private final class Attempt {
        private final JobRun run;
        private PluginRevision revision;

        Attempt(PluginRevision revision, JobRun run) {
            this.revision = revision;
            this.run = run;
        }

        void advance() {
            if (revision.is(Rollout.Phase.ROLLING)) {
                obstacle()
                        .or(this::storeFile)
                        .or(this::roll)
                        .ifPresent(failure -> save(revision.rollout().reverting(failure)));
            }
            if (revision.is(Rollout.Phase.REVERTING)) {
                catchUp(revision.name(), run, (member, applied) -> {
                    if (applied.result() != Result.EXCLUDED && applied.result() != Result.UNCHANGED) {
                        report(member, applied);
                    }
                });
            }
            save(revision.rollout().finished());
            boolean isDone = revision.is(Rollout.Phase.DONE);
            services.audit()
                    .record(
                            revision.user(),
                            "PluginRollout",
                            revision.label(),
                            isDone,
                            isDone ? "done" : revision.rollout().failure());
        }

        /** Writes nothing if another coordinator has taken over, or the row has been reverted with its author's removal. */
        private void save(Rollout next) {
            if (run.isStopping() || !store.rows().get(revision.key()).equals(Optional.of(revision))) {
                throw new CancellationException("another peer has changed the rollout of " + revision.label());
            }
            revision = store.put(revision.with(next));
        }

        private Optional<String> obstacle() {
            if (services.participation().wasRemoved(revision.origin())) {
                return Optional.of("the peer that accepted it has been removed");
            }
            return store.history(revision.name())
                    .current()
                    .filter(current -> current.id().compareTo(revision.id()) > 0)
                    .map(current -> "it was overtaken by " + current.label());
        }

        /** For a moment after a partition the members seem offline, or put their turns off, and the revision would fail. */
        private void awaitMembers() {
            services.readiness()
                    .poll(
                            ReadinessCheck.TIMEOUT,
                            () -> run.isStopping()
                                    || services.participation().doubt().isEmpty());
        }

        private Optional<String> storeFile() {
            PluginRelease release = revision.release();
            try {
                if (release != null && revision.rollout().lines().isEmpty()) {
                    awaitMembers();
                    services.pins().awaitStored(revision, release.cid());
                }
                return Optional.empty();
            } catch (ClusterException e) {
                return Optional.of("its file was not stored: " + e.getMessage());
            }
        }

        /** Returns the failure, if there is one. */
        private Optional<String> roll() {
            awaitMembers();
            // The plugin may have ended the last coordinator, and must not go on to end the next peer.
            PeerId interrupted = revision.rollout().turn();
            List<MemberState> members = new ArrayList<>(services.participation().members());
            members.sort(Comparator.comparing(member -> !Objects.equals(member.peer(), interrupted)));
            boolean isProven = revision.release() == null;
            for (MemberState member : members) {
                Applied applied = turn(member, Objects.equals(member.peer(), interrupted));
                Optional<String> failure = applied.result() == Result.FAILED
                        ? Optional.of("on " + member.name() + ", " + applied.message())
                        : obstacle();
                if (failure.isPresent()) {
                    return failure;
                }
                isProven |= applied.result() == Result.CHANGED || applied.result() == Result.UNCHANGED;
                report(member, applied);
            }
            return isProven
                    ? Optional.empty()
                    : Optional.of(
                            "no peer has installed it. A peer takes part if its service.json sets cluster.accept_plugins, and it is ready and has the selected tags");
        }

        private Applied turn(MemberState member, boolean hasBegun) {
            if (!hasBegun) {
                if (!member.online()
                        || services.queries()
                                        .ask(member.peer(), PluginProtocol.REPORT, Query.EMPTY)
                                        .kind()
                                == PeerOutcome.Kind.UNREACHABLE) {
                    return new Applied(Result.DEFERRED, "it is offline");
                }
                save(revision.rollout().at(member.peer()));
            }
            Applied applied = apply(member.peer(), revision.name(), revision.id(), run);
            // A peer that is starting again does not answer this query yet.
            return hasBegun && applied.message().equals(NO_FEATURE)
                    ? new Applied(Result.FAILED, "it did not finish its turn")
                    : applied;
        }

        private void report(MemberState member, Applied applied) {
            String prefix = switch (applied.result()) {
                case CHANGED, UNCHANGED -> "";
                case EXCLUDED -> "left out, because ";
                case DEFERRED -> "catches up later, because ";
                case FAILED -> "failed: ";
            };
            save(revision.rollout().reporting(member.name() + ": " + prefix + applied.message()));
        }
    }
}
