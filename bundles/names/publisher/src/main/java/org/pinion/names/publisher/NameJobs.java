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
package org.pinion.names.publisher;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.names.common.owners.PerNameJob;
import org.pinion.names.common.owners.VersionUpkeep;
import org.pinion.names.common.store.NameKey;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.publisher.following.FollowJob;
import org.pinion.names.publisher.keys.PublishingPeers;
import org.pinion.names.publisher.keys.RecordSigner;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/** The jobs that check keys, sign records and keep histories in order, and the problems of names. Any thread. */
final class NameJobs implements ProblemSource {

    private static final Next KEY_CHECK_INTERVAL = Next.after(Duration.ofSeconds(10));

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int MAX_LISTED = 5;

    private final NameStore store;
    private final PublishingPeers peers;
    private final RecordSigner signer;

    private final FollowJob follows;
    private final Job secrets;
    private final PerNameJob signing;
    private final VersionUpkeep versions;
    private final LastingProblem keyMissing;
    private final LastingProblem keyUnshared;
    private final LastingProblem upkeepFailing;
    private final LastingProblem followFailing;

    private volatile List<Problem> keyProblems = List.of();

    NameJobs(
            NameStore store,
            PublishingPeers peers,
            RecordSigner signer,
            BiFunction<JobRun, VersionHistory, Next> renewal,
            FollowJob follows,
            Parts parts,
            Executors executors) {
        this.store = store;
        this.peers = peers;
        this.signer = signer;
        this.follows = follows;

        keyMissing = new LastingProblem("name-key-missing", PATIENCE, executors);
        keyUnshared = new LastingProblem("name-key-unshared", PATIENCE, executors);
        upkeepFailing = new LastingProblem("name-upkeep-failing", PATIENCE, executors);
        followFailing = new LastingProblem("follow-failing", Duration.ZERO, executors);
        secrets = Job.define("names.secrets", JobScope.EVERY_PEER, parts, executors)
                .needs(parts.of(PeerNames.class), parts.of(Keyring.class))
                .build(run -> checkKeys());
        signing = new PerNameJob(
                Job.define("names.signing", JobScope.ONE_PEER_PER_KEY, parts, executors)
                        .needs(parts.of(Keyring.class))
                        .debounce(Duration.ofSeconds(1))
                        .onAssignment(this::signersChanged),
                store,
                executors,
                renewal);
        versions = new VersionUpkeep("names", store, parts, executors);
        parts.of(Keyring.class).listen(this::secretsChanged);
    }

    /** Has the jobs look at these names. The first call starts them. Never blocks. */
    void changed(List<String> names) {
        secrets.wake();
        signing.add(names);
        versions.changed(names);
    }

    /** The jobs must not start before the first load. */
    private void secretsChanged() {
        if (!store.all().isEmpty()) {
            signersChanged();
        }
    }

    private void signersChanged() {
        secrets.wake();
        signing.add(store.all().stream().map(VersionHistory::name).toList());
    }

    private static Optional<String> failure(Job... jobs) {
        return Stream.of(jobs)
                .filter(Job::isAssigned)
                .flatMap(job -> job.failure().stream())
                .findFirst();
    }

    private Next checkKeys() {
        List<VersionHistory> withKeys = store.all().stream()
                .filter(history -> !history.keys().isEmpty())
                .toList();
        keyProblems = findKeyProblems(
                withKeys.stream().filter(history -> history.live().isPresent()).toList());
        if (withKeys.isEmpty()) {
            return Next.IDLE;
        }
        if (peers.takesPart()) {
            withKeys.forEach(history -> signer.reseal(store.get(history.name())));
        }
        return KEY_CHECK_INTERVAL;
    }

    private List<Problem> findKeyProblems(List<VersionHistory> published) {
        String missing = text(
                "this peer cannot decrypt the key of ",
                namesWith(published, key -> !peers.isHolder(key)),
                ", so it cannot take over republishing; " + RecordSigner.REMEDY);
        String unshared = published.isEmpty()
                ? null
                : peers.sharingRemedy()
                        .map(remedy -> text(
                                "this peer has the only key of ",
                                namesWith(published, peers.onlyHere()),
                                ", so no other peer can take over republishing; " + remedy))
                        .orElse(null);
        return Stream.concat(keyMissing.look(missing).stream(), keyUnshared.look(unshared).stream())
                .toList();
    }

    private static List<String> namesWith(List<VersionHistory> histories, Predicate<NameKey> key) {
        return histories.stream()
                .filter(history -> history.keys().stream().anyMatch(key))
                .map(VersionHistory::name)
                .toList();
    }

    @Override
    public List<Problem> problems() {
        List<Problem> found = new ArrayList<>(keyProblems);
        found.addAll(upkeepFailing.look(failure(signing.job(), versions.job(), secrets)
                .map(cause -> "the records of a name cannot be updated, which is retried: " + cause)
                .orElse(null)));
        found.addAll(followFailing.look(
                text("a subscription is not up to date, and its versions stay pinned: ", follows.failures(), "")));
        return found;
    }

    private static @Nullable String text(String before, List<String> items, String after) {
        return items.isEmpty() ? null : before + ReportTexts.firstOf(items, MAX_LISTED) + after;
    }
}
