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
package org.pinion.toolkit.claim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the claims of one kind out of their {@link FormerTable}s by ordinary commits, and holds up their readers until that is done.
 * Thread-safe.
 *
 * @spec bundles/claims/README.md "Claims of earlier releases"
 */
final class ClaimConversion {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.toolkit");
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int POLLS = 100;
    private static final int PAGE = 300;

    /** The room for the largest row, with its keys. */
    private static final int SPARE_BYTES = 72 << 10;

    private static final RowCodec<byte[]> BYTES = RowCodec.of(value -> value, (key, value) -> value);

    private final String kind;
    private final Parts parts;
    private final List<Former> tables;

    /** Counts what may have brought a former row. */
    private final AtomicLong arrivals = new AtomicLong();

    private volatile long doneAtArrivals = -1;

    private record Former(FormerTable table, TableRows<byte[]> rows) {}

    ClaimConversion(String kind, List<FormerTable> former, Parts parts) {
        this.kind = kind;
        this.parts = parts;
        tables = former.stream()
                .map(table -> new Former(table, Table.of(table.name(), BYTES).open(parts)))
                .toList();
    }

    void changed(String table) {
        for (Former former : tables) {
            if (former.table.name().equals(table)) {
                mayBeNeeded();
            }
        }
    }

    void mayBeNeeded() {
        arrivals.incrementAndGet();
    }

    /** They wake the ledger, but belong to no claim yet. */
    List<ClaimRecords.Source> sources() {
        return tables.stream()
                .map(former -> new ClaimRecords.Source(former.rows, former.table.prefix(), key -> Optional.empty()))
                .toList();
    }

    boolean isKnownToBeDone() {
        return arrivals.get() == doneAtArrivals;
    }

    boolean isDone() {
        long seen = arrivals.get();
        if (seen == doneAtArrivals) {
            return true;
        }
        for (Former former : tables) {
            if (!former.rows.keys(former.table.prefix()).take(1).isEmpty()) {
                return false;
            }
        }
        doneAtArrivals = seen;
        return true;
    }

    /** A claim that is yet to be converted would seem not to exist. */
    void await() {
        for (int polls = 0; !isDone(); polls++) {
            if (polls == POLLS || !Waits.pause(POLL, new CompletableFuture<>())) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "this peer is still converting the claims of the kind \"" + kind
                                + "\" from an earlier release; try again, and see the job claims." + kind
                                + " in \"jobs ls\" if this lasts");
            }
        }
    }

    void run(ClaimTable target, ClaimReader converted, BooleanSupplier isStopping) {
        if (isDone()) {
            return;
        }
        Commits commits = new Commits(parts);
        // Another member may have converted these rows, and changed their claims since.
        commits.catchUpIfPossible();
        for (Former former : tables) {
            for (String from = ""; !isStopping.getAsBoolean(); ) {
                List<Map.Entry<String, byte[]>> page =
                        former.rows.entries(former.table.prefix(), from).take(PAGE);
                if (page.isEmpty()) {
                    break;
                }
                from = page.get(0).getKey();
                Commit commit = commits.begin();
                if (parts.of(RecordQuorum.class).get().checksConditions()) {
                    commit.requireFirstKey(former.rows, from, from);
                }
                page.stream()
                        .takeWhile(next -> commit.size() < RecordCommit.MAX_WRITES / 2
                                && commit.bytes() + SPARE_BYTES <= RecordCommit.MAX_BYTES)
                        .forEachOrdered(row -> move(commit, former, row, target, converted));
                if (commit.commit(RecordCommit.Durability.LOCAL) == RecordCommit.Outcome.REJECTED) {
                    // Another member is at work, and two would only reject each other.
                    var unused = Waits.pause(Duration.ofSeconds(1), new CompletableFuture<>());
                }
            }
        }
    }

    private void move(
            Commit commit, Former former, Map.Entry<String, byte[]> row, ClaimTable target, ClaimReader converted) {
        commit.delete(former.rows, row.getKey());
        for (FormerTable.Converted result : convert(commit, former, row, converted)) {
            Claim claim = result.row().claim();
            ClaimEnd end = claim.end();
            Optional<ClaimRow> known =
                    converted.find(ClaimTable.keyOf(claim.cid(), claim.id().id()));
            if (end == null && known.isEmpty()) {
                target.put(commit, result.row());
            } else if (end != null && (result.replaces() || known.isEmpty())) {
                target.changeEnd(commit, result.row());
            } else if (end != null && known.get().claim().isLive()) {
                target.changeEnd(target.remove(commit, known.get()), result.row());
            }
        }
    }

    /** An unreadable row is kept in another table, so that it neither is lost nor holds up the others. */
    private List<FormerTable.Converted> convert(
            Commit commit, Former former, Map.Entry<String, byte[]> row, ClaimReader converted) {
        String table = former.table.name();
        try {
            return former.table.converter().convert(new ClusterRecord(table, row.getKey(), row.getValue()), converted);
        } catch (RuntimeException e) {
            if (e instanceof ClusterException failure && failure.code() != ErrorCode.BAD_REQUEST) {
                throw e;
            }
            String aside = "unreadable-" + table;
            LOG.warn("the record {}/{} is damaged, and was moved to the table {}", table, row.getKey(), aside);
            commit.put(Table.of(aside, BYTES).open(parts), row.getKey(), row.getValue());
            return List.of();
        }
    }
}
