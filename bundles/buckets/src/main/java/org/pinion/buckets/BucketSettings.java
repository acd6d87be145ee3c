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
package org.pinion.buckets;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.table.Commit;

/**
 * Writes the {@link SettingRow}s of buckets at a majority, and ends them with their bucket. Thread-safe; methods block.
 *
 * @spec bundles/buckets/README.md "Settings"
 */
record BucketSettings(BucketTables tables) {
    /** Each writer removes the rows that it has seen, so only concurrent writers add up. */
    private static final int MAX_ROWS = 400;

    /** A commit that changes settings of a bucket. One that was deleted while it got an object counts as created again. */
    Commit begin(BucketReader reader, BucketRow row) {
        return row.deleted()
                ? beginReset(reader, row.withDeleted(false))
                : tables.commits().begin();
    }

    /** Adds the removal of a setting. A row that the commit gets afterwards replaces it. */
    void addRemoval(Commit commit, BucketReader reader, BucketRow row, SettingRow.Kind kind) {
        String start = kind.start(row.id());
        // Also without a row, because it may be absent by a removal that has failed to reach a majority.
        commit.delete(tables.settings(), start);
        addRemovals(commit, reader, start);
    }

    /** A peer that is behind also removes the rows that only it still has. */
    private Commit addRemovals(Commit commit, BucketReader reader, String start) {
        Stream.of(reader, tables.local())
                .flatMap(records -> records.settings().keys(start).take(MAX_ROWS).stream())
                .forEach(key -> commit.delete(tables.settings(), key));
        return commit;
    }

    static Optional<String> note(BucketReader reader, BucketRow row, String name) {
        return reader.settings()
                .get(noteKey(row, name))
                .filter(setting -> setting.appliesTo(row))
                .map(SettingRow::note);
    }

    void setNote(BucketReader reader, BucketRow row, String name, String text) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > OpenBucket.MAX_NOTE_BYTES) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the text " + name + " has " + bytes + " bytes, and the limit is " + OpenBucket.MAX_NOTE_BYTES);
        }
        Commit commit = begin(reader, row);
        String key = noteKey(row, name);
        VersionCommits.commit(
                text.isEmpty()
                        ? commit.delete(tables.settings(), key)
                        : commit.put(tables.settings(), key, SettingRow.ofNote(row, text)));
    }

    private static String noteKey(BucketRow row, String name) {
        return SettingRow.Kind.NOTE.start(row.id()) + "-" + name;
    }

    /** Writes the record of a bucket that begins, returns or ends, and removes its settings. */
    void reset(BucketReader reader, BucketRow row) {
        VersionCommits.commit(beginReset(reader, row));
    }

    private Commit beginReset(BucketReader reader, BucketRow row) {
        return addRemovals(tables.commits().begin().put(tables.buckets(), row.key(), row), reader, row.id() + "/");
    }

    /** The keys of the rows that have outlasted their bucket. Without the bucket's record that is unknown. */
    static List<String> outdated(BucketReader reader, String bucketId) {
        return reader.settings()
                .entries(bucketId + "/")
                .filter(setting -> reader.buckets()
                        .get(setting.getValue().bucket())
                        .filter(row -> !setting.getValue().appliesTo(row))
                        .isPresent())
                .map(Map.Entry::getKey)
                .take(MAX_ROWS);
    }
}
