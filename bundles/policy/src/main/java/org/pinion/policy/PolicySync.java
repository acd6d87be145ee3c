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
package org.pinion.policy;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.PolicyEntry;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.ClusterPrivacy;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.TableRows;
import org.pinion.toolkit.text.ReportTexts;

/** Keeps this peer's settings in line with the table, and reports what it cannot apply. Thread-safe: the work runs on one lane. */
final class PolicySync implements ClusterPolicy, ProblemSource, SealedValues {
    private static final int MAX_ROWS = 4096;
    private static final int MAX_QUEUED = 64;
    private static final Duration RETRY = Duration.ofMinutes(1);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final TableRows<PolicyRow> table;
    private final Part<PolicySettings> settings;
    private final Part<Sealer> sealer;
    private final Part<Health> ready;
    private final Part<ClusterPrivacy> privacy;

    private final Lane lane;
    private final Job job;
    private final LastingProblem problem;

    /** The names of the entries that were applied since this component started. It belongs to the lane. */
    private final Set<String> seen = new HashSet<>();

    private volatile Map<String, String> failures = Map.of();

    PolicySync(Parts parts, TableRows<PolicyRow> table, Executors executors) {
        this.table = table;
        settings = parts.of(PolicySettings.class);
        sealer = parts.of(Sealer.class);
        privacy = parts.of(ClusterPrivacy.class);
        ready = parts.of(Health.class, "(pinion.ready=true)");

        problem = new LastingProblem(NOT_APPLIED, Duration.ZERO, executors);
        lane = executors.lane("policy", MAX_QUEUED);
        job = Job.define("policy.apply", JobScope.EVERY_PEER, parts, executors)
                .on(lane)
                .needs(table.storage(), settings)
                .build(run -> {
                    Next next = follow();
                    settings.get().save();
                    run.progress(ReportTexts.count(seen.size(), "row"));
                    return next;
                });
        parts.untilClosed(lane::closeNow);
    }

    void start() {
        table.listen(name -> job.retryNow());
        ready.listen(job::wake);

        // The sealer is registered again when a sealing secret arrives.
        sealer.listen(job::wake);
        job.wake();
    }

    @Override
    public void catchUp() {
        exclusively(this::follow);
    }

    @Override
    public boolean catchUp(String section) {
        return exclusively(() -> {
            follow();
            Stream<String> leftOver = settings.get().entries().keySet().stream().filter(name -> !seen.contains(name));
            return Stream.concat(failures.keySet().stream(), leftOver)
                    .noneMatch(name -> (name + ".").startsWith(section + "."));
        });
    }

    @Override
    public String table() {
        return ClusterPolicy.TABLE;
    }

    @Override
    public int reseal() {
        return exclusively(() -> {
            int left = 0;
            for (Map.Entry<String, PolicyRow> row : rows().entrySet()) {
                PolicyEntry entry = row.getValue().open(sealer);
                if (!row.getValue().secretsMissingIn(entry).isEmpty()) {
                    left++;
                } else if (!entry.secrets().isEmpty()) {
                    table.put(row.getKey(), PolicyRow.seal(entry, sealer));
                }
            }
            return left;
        });
    }

    /** Runs a task while nothing else changes the policy on this peer. The settings follow the table again afterwards. */
    <T> T exclusively(Supplier<T> task) {
        try {
            return Waits.await(
                    CompletableFuture.supplyAsync(task, lane),
                    TIMEOUT,
                    "applying the policy, which may still take effect,");
        } catch (RejectedExecutionException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this peer is stopping, or busy with " + MAX_QUEUED + " changes of the policy; try again",
                    e);
        } finally {
            job.retryNow();
        }
    }

    Map<String, PolicyRow> rows() {
        Map<String, PolicyRow> rows = new TreeMap<>();
        table.entries("").take(MAX_ROWS + 1).forEach(row -> rows.put(row.getKey(), row.getValue()));
        if (rows.size() > MAX_ROWS) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the table policy has more than " + MAX_ROWS + " rows; restore the records from a backup");
        }
        return rows;
    }

    /** On the lane: applies an entry, or throws why it is refused. */
    void apply(String name, PolicyEntry entry) {
        seen.add(name);
        settings.get().apply(name, entry);
    }

    /** On the lane: applies each row on its own, so that one which is refused does not hold up the others. */
    Next follow() {
        Map<String, PolicyRow> rows = rows();

        Map<String, PolicyEntry> current = settings.get().entries();
        boolean decidesPrivacy = rows.containsKey(PRIVATE_ROW);
        if (decidesPrivacy) {
            // With the writer's mark this peer makes none of its own, which a quick release would miss.
            privacy.get().catchUp();
        }
        Map<String, PolicyEntry> wanted = removals(current, rows.keySet());
        Map<String, String> failed = new TreeMap<>();

        for (Map.Entry<String, PolicyRow> row : rows.entrySet()) {
            String name = row.getKey();
            if (row.getValue().equals(PolicyRow.UNREADABLE)) {
                failed.put(
                        name,
                        "the record of " + name
                                + " is damaged or from a later release; upgrade the peer, or set it again");
                continue;
            }
            PolicyEntry entry = row.getValue().open(sealer);
            List<String> unopened = row.getValue().secretsMissingIn(entry);
            if (!unopened.isEmpty()) {
                failed.put(
                        name,
                        String.join(", ", unopened) + " cannot be decrypted without the sealing secret; "
                                + Keyring.REMEDY);
            }
            // A secret from before the start is kept only with the values that it belonged to.
            PolicyEntry before = current.get(name);
            wanted.put(
                    name,
                    !unopened.isEmpty() && before != null && before.values().equals(entry.values()) ? before : entry);
        }
        wanted.forEach((name, entry) -> {
            try {
                apply(name, entry);
            } catch (ClusterException e) {
                failed.put(name, String.valueOf(e.getMessage()).replace("\n", "; "));
            }
        });
        if (decidesPrivacy) {
            privacy.get().catchUp();
        }
        seen.retainAll(settings.get().entries().keySet());
        failures = failed;
        return failed.isEmpty() ? Next.IDLE : Next.after(RETRY);
    }

    /** A peer that is not ready may not have received the records yet, so a row that it has never seen is not known to be unset. */
    private Map<String, PolicyEntry> removals(Map<String, PolicyEntry> current, Set<String> rows) {
        Map<String, PolicyEntry> removals = new TreeMap<>();
        current.forEach((name, entry) -> {
            if (!rows.contains(name) && (seen.contains(name) || ready.now() != null)) {
                removals.put(name, new PolicyEntry(entry.section(), Map.of(), Map.of()));
            }
        });
        return removals;
    }

    /** Why this peer does not follow a row, by its name. Never blocks. */
    Map<String, String> deviations() {
        PolicySettings running = settings.now();
        Map<String, String> all = new TreeMap<>(running == null ? Map.of() : running.deviations());
        all.putAll(failures);
        return all;
    }

    @Override
    public List<Problem> problems() {
        Collection<String> reasons = deviations().values();
        return problem.look(
                reasons.isEmpty()
                        ? null
                        : "this peer does not follow the cluster policy: " + String.join(". ", reasons));
    }
}
