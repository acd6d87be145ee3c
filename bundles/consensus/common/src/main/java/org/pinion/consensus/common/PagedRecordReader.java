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
package org.pinion.consensus.common;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordReader;

/** Reads records page by page from other members. Thread-safe if its source is; blocks as that does. */
public final class PagedRecordReader implements RecordReader {
    /** Most scans read only their first few rows. */
    private static final int FIRST_PAGE_ROWS = 16;

    private final Function<RecordRange, RecordRange.Page> source;

    /** {@code source} returns the first page of a range. Its tombstones are skipped. */
    public PagedRecordReader(Function<RecordRange, RecordRange.Page> source) {
        this.source = source;
    }

    @Override
    public Optional<byte[]> get(String table, String key) {
        return ClusterRecord.isTable(table)
                ? source.apply(new RecordRange(table, key, key, 1)).changes().stream()
                        .filter(change -> change.key().equals(key))
                        .findFirst()
                        .map(RecordChange::value)
                : Optional.empty();
    }

    @Override
    public Cursor<ClusterRecord> scan(String table, String prefix, String fromKey) {
        if (!ClusterRecord.isTable(table)) {
            return Cursor.empty();
        }
        AtomicReference<@Nullable RecordRange> rest =
                new AtomicReference<>(new RecordRange(table, prefix, fromKey, FIRST_PAGE_ROWS));
        return Cursors.flatMap(Cursors.generate(() -> nextPage(rest), () -> rest.set(null)), Cursor::of)
                .filter(row -> row.value() != null)
                .map(RecordChange::toRecord);
    }

    /** Reads the first page of a range and leaves what follows it in {@code rest}. Returns null if nothing is left. */
    private @Nullable List<RecordChange> nextPage(AtomicReference<@Nullable RecordRange> rest) {
        RecordRange range = rest.get();
        if (range == null) {
            return null;
        }
        RecordRange.Page page = source.apply(range);
        List<RecordChange> rows = page.changes();
        int limit = Math.min(4 * range.limit(), RecordRange.MAX_ROWS);
        rest.set(
                page.nextKey().isEmpty()
                        ? null
                        : new RecordRange(range.table(), range.prefix(), page.nextKey(), limit));
        return rows;
    }
}
