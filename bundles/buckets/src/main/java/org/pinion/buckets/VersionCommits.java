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

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.toolkit.table.Commit;

/**
 * Commits the records of versions. A version begins together with the end of what it replaces, and an end consists only of writes that a full
 * disk accepts. Thread-safe; methods block.
 *
 * @spec bundles/buckets/README.md "A write"
 */
record VersionCommits(BucketTables tables, Executors executors) {
    private static final int MAX_ATTEMPTS = 50;

    /** The three records of an end, and the policy of their table. */
    private static final int WRITES_OF_END = 4;

    /** The largest value of a record, and the keys of an end. */
    private static final int BYTES_OF_END = 68 << 10;

    /**
     * Makes a version the current one at a majority. Where conditions are checked, every object has one: a slow plain write could otherwise
     * land below a conditional one that has missed it.
     *
     * @param isConditional whether the check has to hold at the commit
     * @param check gets the records and the current version before each attempt, and throws if that must not be replaced
     * @param consumed versions of other keys that end in the same commit, as far as they fit
     * @return false if nothing was written, because other writes of the key kept getting in between
     */
    boolean put(
            BucketReader barrier,
            ObjectVersion entry,
            boolean isConditional,
            BiConsumer<BucketReader, Optional<ObjectVersion>> check,
            List<ObjectVersion> consumed) {
        boolean hasCondition = isConditional || (entry.isObject() && tables.checksConditions());
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            BucketReader reader = attempt == 0 ? barrier : tables.barrier();
            List<ObjectVersion> versions = reader.versions(entry.slot());
            check.accept(reader, versions.stream().filter(reader::isLive).findFirst());
            ObjectVersion newest = versions.isEmpty() ? null : versions.get(0);
            ObjectVersion placed = entry.above(newest);
            Commit commit = tables.commits().begin().put(tables.keys(), placed.rowKey(), placed);
            if (placed.hasPin()) {
                // The owner was written before, but only this commit is certain to outlast the removal of this peer.
                commit.put(tables.owners(), placed.ownerKey(), OwnerRow.of(placed));
            }
            if (hasCondition) {
                commit.requireFirstKey(tables.keys(), placed.slot(), newest == null ? "" : newest.rowKey());
            }
            Stream.concat(versions.stream(), consumed.stream())
                    .takeWhile(next -> hasRoom(commit))
                    .forEachOrdered(ending -> addEnd(commit, ending));
            if (commit.commit(Durability.MAJORITY) != Outcome.REJECTED) {
                return true;
            }
        }
        return false;
    }

    /** Deletes keys at a majority. */
    void delete(BucketReader reader, List<String> slots) {
        if (slots.isEmpty()) {
            return;
        }
        if (!tables.checksConditions()) {
            List<ObjectVersion> versions = withOutdated(versions(reader, slots), slots);
            if (versions.isEmpty()) {
                confirmAbsence(slots.get(0));
            }
            end(versions);
            return;
        }
        // A conditional write that got in between has seen the old version, so it precedes this deletion and goes too.
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            List<ObjectVersion> versions = versions(reader, slots);
            if (versions.isEmpty()) {
                return;
            }
            end(versions);
        }
        throw new ClusterException(ErrorCode.UNAVAILABLE, "other clients keep writing these keys; try again");
    }

    private static List<ObjectVersion> versions(BucketReader reader, List<String> slots) {
        return slots.stream().flatMap(slot -> reader.versions(slot).stream()).toList();
    }

    /** A peer that is behind also ends the versions that only it still has, because the commit that has replaced them may never arrive. */
    private List<ObjectVersion> withOutdated(List<ObjectVersion> shown, List<String> slots) {
        if (!tables.commits().isBehind()) {
            return shown;
        }
        Map<String, ObjectVersion> all = new TreeMap<>(Utf8Order.INSTANCE);
        Stream.concat(shown.stream(), versions(tables.local(), slots).stream())
                .forEach(version -> all.put(version.rowKey(), version));
        return List.copyOf(all.values());
    }

    /**
     * The keys may be absent by a deletion that has failed to reach a majority. A commit takes it there, and unlike a wait for the whole log it
     * also succeeds with a full member. No record has a bare slot as its key.
     */
    private void confirmAbsence(String slot) {
        commit(tables.commits().begin().delete(tables.keys(), slot));
    }

    /** Deletes all keys of a space at a majority. */
    void clear(BucketReader reader, String space) {
        new KeyListing(reader)
                .forEachPage(
                        space,
                        entries -> delete(
                                reader,
                                entries.stream().map(ObjectVersion::slot).toList()));
    }

    /** Ends versions that are sorted as in their table, at a majority. The oldest go first, so that none becomes current again. */
    void end(List<ObjectVersion> versions) {
        for (int left = versions.size(); left > 0; ) {
            Commit commit = tables.commits().begin();
            while (left > 0 && hasRoom(commit)) {
                addEnd(commit, versions.get(--left));
            }
            commit(commit);
        }
    }

    private static void commit(Commit commit) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (commit.commit(Durability.MAJORITY) != Outcome.REJECTED) {
                return;
            }
        }
        throw new ClusterException(ErrorCode.UNAVAILABLE, "other clients keep writing these keys; try again");
    }

    private static boolean hasRoom(Commit commit) {
        return commit.size() + WRITES_OF_END <= RecordCommit.MAX_WRITES
                && commit.bytes() + BYTES_OF_END <= RecordCommit.MAX_BYTES;
    }

    private void addEnd(Commit commit, ObjectVersion entry) {
        commit.delete(tables.keys(), entry.rowKey());
        if (entry.hasPin()) {
            addOwnerEnd(commit, entry.ownerKey(), entry.isObject() ? entry : null);
        }
    }

    /** A commit that ends an owner without a version. Every peer has the pin reviewed when the end arrives. */
    Commit ownerEnd(String ownerKey, @Nullable ObjectVersion restorable) {
        return addOwnerEnd(tables.commits().begin(), ownerKey, restorable);
    }

    private Commit addOwnerEnd(Commit commit, String ownerKey, @Nullable ObjectVersion restorable) {
        return commit.put(
                        tables.ends(),
                        ownerKey,
                        new OwnerEndRow(executors.clock().instant(), restorable))
                .delete(tables.owners(), ownerKey);
    }
}
