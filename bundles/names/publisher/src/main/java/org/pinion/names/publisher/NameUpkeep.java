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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.publisher.keys.RecordSigner;
import org.pinion.names.publisher.settings.NameSettings;
import org.pinion.names.publisher.store.VersionHistory;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.LastingProblem;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the periodic work of names and follows on one lane, and reports their problems. It has no timer while there are none. */
final class NameUpkeep implements ProblemSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration PIN_CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration STANDBY_CHECK_INTERVAL = Duration.ofMinutes(10);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int MAX_LISTED = 5;

    private final NameServices names;
    private final Executors executors;
    private final Supplier<NameSettings> settings;
    private final Lane lane;
    private final LastingProblem keyMissing;
    private final LastingProblem upkeepFailing;
    private final LastingProblem followFailing;
    private final AtomicBoolean queued = new AtomicBoolean();

    private final Map<String, PinCheck> pinChecks = new HashMap<>();
    private Cancellable timer = () -> {};
    private volatile List<Problem> problems = List.of();

    /** The history that was last compared with the pin set, when that is due again, and why it failed. */
    private record PinCheck(VersionHistory history, long dueNanos, String failure) {}

    NameUpkeep(NameServices names, Executors executors, Supplier<NameSettings> settings) {
        this.names = names;
        this.executors = executors;
        this.settings = settings;
        lane = executors.lane("names.upkeep", 4);
        keyMissing = new LastingProblem("name-key-missing", PATIENCE, executors);
        upkeepFailing = new LastingProblem("name-upkeep-failing", PATIENCE, executors);
        followFailing = new LastingProblem("follow-failing", Duration.ZERO, executors);
    }

    /** Runs soon. Never blocks. */
    void wake() {
        if (queued.compareAndSet(false, true)) {
            lane.executeAlways(this::run);
        }
    }

    private void run() {
        queued.set(false);
        timer.cancel();
        List<VersionHistory> all = names.store().all();
        if (all.isEmpty()) {
            problems = List.of();
            return;
        }
        try {
            tend(all);
        } catch (ClusterException e) {
            LOG.debug("the upkeep of names is postponed: {}", e.getMessage());
        } finally {
            timer = lane.schedule(TICK, this::wake);
        }
    }

    private void tend(List<VersionHistory> all) {
        names.peers().surveyIfDue();
        boolean isCoordinator = names.peers().isCoordinator();

        pinChecks.keySet().retainAll(all.stream().map(VersionHistory::name).collect(Collectors.toSet()));
        names.republisher().send(all, isCoordinator, settings.get());
        List<String> failures = new ArrayList<>();
        for (VersionHistory listed : all) {
            VersionHistory history = names.store().get(listed.name());
            Stream.of(checkPins(history, isCoordinator), renew(history))
                    .filter(failure -> !failure.isEmpty())
                    .findFirst()
                    .ifPresent(failure -> failures.add(history.name() + ": " + failure));
        }
        List<VersionHistory> followed = all.stream()
                .filter(history -> isCoordinator && history.isFollowed())
                .toList();
        names.follower().advance(followed, settings.get().minPollInterval());
        report(all, failures, followed);
    }

    private String renew(VersionHistory history) {
        try {
            names.signer().sealWithConfiguredSecret(history);
            names.republisher().renew(history, settings.get());
            return "";
        } catch (ClusterException e) {
            return e.getMessage();
        }
    }

    private String checkPins(VersionHistory history, boolean prunes) {
        PinCheck last = pinChecks.get(history.name());
        if (last != null && last.history.equals(history) && executors.nanoTime() - last.dueNanos < 0) {
            return last.failure;
        }
        String failure = "";
        boolean settled = false;
        try {
            List<Cid> pending = names.pins().review(history);
            settled = pending.isEmpty();
            if (!settled && last != null && last.history.equals(history)) {
                failure = "the pin " + pending.get(0) + " does not match its versions yet";
            } else if (settled && prunes) {
                names.pins().agreedTime().ifPresent(now -> HistoryPruning.prune(names.store(), history, now));
            }
        } catch (ClusterException e) {
            settled = false;
            failure = e.getMessage();
        }
        Duration wait = !settled ? RETRY_INTERVAL : prunes ? PIN_CHECK_INTERVAL : STANDBY_CHECK_INTERVAL;
        pinChecks.put(history.name(), new PinCheck(history, executors.nanoTime() + wait.toNanos(), failure));
        return failure;
    }

    private void report(List<VersionHistory> all, List<String> failures, List<VersionHistory> followed) {
        List<String> locked = all.stream()
                .filter(history ->
                        history.live().isPresent() && !history.keys().stream().allMatch(names.secrets()::canOpen))
                .map(VersionHistory::name)
                .toList();
        List<String> behind = followed.stream()
                .filter(history -> !history.failure().isEmpty())
                .map(history -> history.name() + ": " + history.failure())
                .toList();
        List<Problem> found = new ArrayList<>();
        found.addAll(keyMissing.look(text(
                "this peer cannot decrypt the key of ",
                locked,
                ", so it cannot take over republishing; " + RecordSigner.REMEDY)));
        found.addAll(upkeepFailing.look(
                text("the pins or records of a name cannot be updated, which is retried: ", failures, "")));
        found.addAll(followFailing.look(
                text("a followed name is not up to date, and its versions stay pinned: ", behind, "")));
        problems = List.copyOf(found);
    }

    private static @Nullable String text(String before, List<String> items, String after) {
        if (items.isEmpty()) {
            return null;
        }
        String more = items.size() > MAX_LISTED ? " and " + (items.size() - MAX_LISTED) + " more" : "";
        return before + String.join(", ", items.subList(0, Math.min(items.size(), MAX_LISTED))) + more + after;
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    @Override
    public void close() {
        lane.close();
    }
}
