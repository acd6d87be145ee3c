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
package org.pinion.state;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.common.Waits;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.RestoreCheck;
import org.pinion.toolkit.internal.RestoreRule;
import org.pinion.toolkit.internal.SecretRecovery;
import org.pinion.toolkit.table.TablePolicies;
import org.pinion.toolkit.table.internal.TableRestore;

/** Writes exported records into a running cluster. It deletes none, and an invalid line or a wrong recovery secret changes nothing. */
final class RecordImport {
    private static final int WRITES_IN_FLIGHT = 128;
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);

    /** No profile has the bundle of this table, so a new cluster lacks it until somebody installs it. */
    private static final String BUCKETS = "buckets";

    private RecordImport() {}

    /** Blocks until all records are written. The text waits in a temporary file that only this user can read. */
    static ImportedRecords run(
            ClusterRecords records,
            InputStream text,
            Function<Cursor<ClusterRecord>, SecretRecovery.Plan> recovery,
            List<RestoreRule> rules,
            List<RestoreCheck> checks,
            boolean dryRun)
            throws IOException {
        Path spool = Files.createTempFile("pinion-records", null);
        try {
            try (OutputStream out = Files.newOutputStream(spool)) {
                text.transferTo(out);
            }
            SecretRecovery.Plan plan;
            try (InputStream in = Files.newInputStream(spool)) {
                plan = recovery.apply(new JsonRecordText().read(in));
            }
            TablePolicies policies = new TablePolicies(table -> records.get(TablePolicies.TABLE, table));
            Set<String> checked =
                    checks.stream().flatMap(check -> check.tables().stream()).collect(Collectors.toSet());
            // This pass also finds an invalid line before anything is written.
            rows(spool).forEach(line -> {
                requireCheck(line.table(), checked);
                policies.learn(line.table(), line.key(), line.value());
            });
            Map<List<String>, ClusterRecord> overrides = overrides(spool, rules);
            if (!dryRun) {
                plan.store().run();
            }
            List<RestoreCheck.Verdict> verdicts = checks.stream()
                    .map(check -> check.check(table -> rowsOf(spool, table), dryRun))
                    .toList();
            ImportedRecords result = restore(records, spool, policies, overrides, verdicts, dryRun)
                    .withNotRestored(verdicts.stream()
                            .flatMap(verdict -> verdict.notRestored().stream())
                            .toList());
            return result.withWarning(Stream.concat(Stream.of(plan.warning()), missingRules(result, policies, rules))
                    .filter(warning -> !warning.isEmpty())
                    .collect(Collectors.joining("; ")));
        } finally {
            Files.deleteIfExists(spool);
        }
    }

    private static void requireCheck(String table, Set<String> checked) {
        if (table.equals(BUCKETS) && !checked.contains(table)) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    "no record was imported, because the backup has buckets, and this peer cannot check the content of their objects; run \"ipfs-cluster-ctl s3 setup\", and repeat the import");
        }
    }

    private static Stream<String> missingRules(
            ImportedRecords result, TablePolicies policies, List<RestoreRule> rules) {
        return result.tables().stream()
                .map(ImportedRecords.ImportedTable::table)
                .filter(table -> policies.isRestoredByItsBundle(table)
                        && rules.stream().noneMatch(rule -> rule.table().equals(table)))
                .map(
                        table -> "what was removed from \"" + table
                                + "\" after the backup stays removed, because this peer does not run the bundle of that table; run the import again at a peer that does");
    }

    private static ImportedRecords restore(
            ClusterRecords records,
            Path file,
            TablePolicies policies,
            Map<List<String>, ClusterRecord> overrides,
            List<RestoreCheck.Verdict> verdicts,
            boolean dryRun) {
        TableRestore restore = new TableRestore(policies);
        Predicate<ClusterRecord> isLeftOut =
                row -> verdicts.stream().anyMatch(verdict -> verdict.leavesOut().test(row));
        Deque<CompletionStage<Void>> inFlight = new ArrayDeque<>();
        BiConsumer<ClusterRecord, Boolean> write = (row, isOverride) -> {
            byte[] current = records.get(row.table(), row.key()).orElse(null);
            if ((isOverride ? restore.admitOverride(row, current) : restore.admit(row, current)) && !dryRun) {
                inFlight.add(records.put(row.table(), row.key(), row.value()));
            }
            if (inFlight.size() == WRITES_IN_FLIGHT) {
                await(inFlight.remove());
            }
        };
        rows(file).forEach(line -> {
            if (isLeftOut.test(line)) {
                restore.leaveOut(line);
            } else if (!closesApis(policies, line.table())
                    && !overrides.containsKey(List.of(line.table(), line.key()))) {
                write.accept(line, false);
            }
        });
        awaitAll(inFlight);
        overrides.values().stream().filter(isLeftOut.negate()).forEach(row -> write.accept(row, true));
        awaitAll(inFlight);
        rows(file).forEach(line -> {
            if (closesApis(policies, line.table())) {
                write.accept(line, false);
            }
        });
        awaitAll(inFlight);
        return restore.result();
    }

    /** Such tables are written last, so that an import which fails earlier can be repeated by the same caller. */
    private static boolean closesApis(TablePolicies policies, String table) {
        return policies.holdsCredentials(table)
                || table.equals(ApiAuthentication.TABLE)
                || table.equals(ClusterPolicy.TABLE);
    }

    private static void awaitAll(Deque<CompletionStage<Void>> writes) {
        writes.forEach(RecordImport::await);
        writes.clear();
    }

    /** The rows by table and key. */
    private static Map<List<String>, ClusterRecord> overrides(Path file, List<RestoreRule> rules) {
        Map<List<String>, ClusterRecord> rows = new LinkedHashMap<>();
        for (RestoreRule rule : rules) {
            rule.overrides(rowsOf(file, rule.table())).forEach(row -> rows.put(List.of(row.table(), row.key()), row));
        }
        return rows;
    }

    private static Cursor<ClusterRecord> rowsOf(Path file, String table) {
        return rows(file).filter(line -> line.table().equals(table));
    }

    /** Closing the cursor closes its parser, and with it the file. */
    private static Cursor<ClusterRecord> rows(Path file) {
        try {
            return new JsonRecordText().read(Files.newInputStream(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(CompletionStage<Void> write) {
        Waits.await(write, WRITE_TIMEOUT, "a write of the import, which can be run again,");
    }
}
