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

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimEnd.Reason;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.table.Commit;

/**
 * Commits the records of versions. A version begins together with the end of what it replaces, and an end consists only of writes that a full
 * disk accepts. Thread-safe; methods block.
 *
 * @spec bundles/buckets/README.md "A write"
 */
record VersionCommits(BucketTables tables, ObjectPins pins, Executors executors) {
    /** A version that is dated further ahead comes from a wrong clock. */
    static final Duration MAX_SKEW = Duration.ofHours(1);

    private static final int MAX_ATTEMPTS = 50;

    /** The three records of an end, the two of a version that moves, and the policies of their tables. */
    private static final int WRITES_OF_STEP = 8;

    /** The largest values of an end and of a version that moves, and their keys. */
    private static final int BYTES_OF_STEP = 80 << 10;

    /**
     * Makes a version the current one at a majority. Where conditions are checked, every object has one: a slow plain write could otherwise
     * land below a conditional one that has missed it.
     *
     * @param isConditional whether the check has to hold at the commit
     * @param check gets the records and the current version before each attempt, and throws if that must not be replaced
     * @param consumed versions of other keys that end in the same commit, as far as they fit
     * @param isPending whether its claim has been written ahead of it
     * @return false if nothing was written, because other writes of the key kept getting in between
     */
    boolean put(
            BucketReader barrier,
            ObjectVersion entry,
            boolean isConditional,
            BiConsumer<BucketReader, Optional<ObjectVersion>> check,
            List<ObjectVersion> consumed,
            boolean isPending) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            BucketReader reader = attempt == 0 ? barrier : tables.barrier();
            Commit commit =
                    replacing(reader, entry, isConditional, check, consumed).commit();
            if (isPending) {
                tables.claims().vacate(commit, ObjectRows.PENDING + entry.claimKey());
            }
            if (commit.commit(Durability.MAJORITY) != Outcome.REJECTED) {
                return true;
            }
        }
        return false;
    }

    /** One attempt of {@link #put}, together with the pin of new content. Returns false if nothing was written. */
    boolean putWithPin(
            BucketReader reader,
            ObjectVersion entry,
            BiConsumer<BucketReader, Optional<ObjectVersion>> check,
            DerivedPin pin,
            boolean isInTrash) {
        Replacement next = replacing(reader, entry, entry.isObject(), check, List.of());
        if (!pins.addFirst(next.commit(), next.placed(), pin, reader)) {
            return false;
        }
        pins.quiet(next.commit(), next.placed(), reader, isInTrash, next.hidesOthers());
        next.ended().forEach(ended -> pins.addRemoval(next.commit(), reader, ended));
        return next.commit().commit(Durability.MAJORITY) != Outcome.REJECTED;
    }

    /** A commit that begins one version and ends others. */
    private record Replacement(Commit commit, ObjectVersion placed, List<ObjectVersion> ended, boolean hidesOthers) {}

    private Replacement replacing(
            BucketReader reader,
            ObjectVersion entry,
            boolean isConditional,
            BiConsumer<BucketReader, Optional<ObjectVersion>> check,
            List<ObjectVersion> consumed) {
        List<ObjectVersion> versions = reader.versions(entry.slot());
        check.accept(reader, versions.stream().filter(reader::isLive).findFirst());
        ObjectVersion newest = versions.isEmpty() ? null : versions.get(0);
        ObjectVersion placed = entry.committedAt(executors.clock().millis(), newest);
        Commit commit = addBeginning(tables.commits().begin(), placed);
        if (isConditional || (entry.isObject() && tables.checksConditions())) {
            tables.claims().requireFirst(commit, placed.slot(), newest == null ? "" : newest.rowKey());
        }
        List<ObjectVersion> ended = new ArrayList<>();
        Stream.concat(versions.stream(), consumed.stream())
                .takeWhile(next -> hasRoom(commit))
                .forEachOrdered(ending -> {
                    addEnd(commit, reader, ending, endOf(reasonOf(ending, entry), placed.began()));
                    ended.add(ending);
                });
        return new Replacement(commit, placed, ended, ended.size() < versions.size());
    }

    /** The bytes of a part live on in its object, unless another part with its number has discarded them. */
    private static Reason reasonOf(ObjectVersion ending, ObjectVersion successor) {
        return successor.isPart() && !successor.cid().equals(ending.cid()) ? Reason.DELETED : Reason.REPLACED;
    }

    private Commit addBeginning(Commit commit, ObjectVersion entry) {
        return tables.claims().put(commit, ObjectRows.of(entry));
    }

    /** Deletes keys at a majority. */
    void delete(BucketReader reader, List<String> slots, Reason reason) {
        if (slots.isEmpty()) {
            return;
        }
        if (!tables.checksConditions()) {
            List<ObjectVersion> versions = withOutdated(versions(reader, slots), slots);
            if (versions.isEmpty()) {
                confirmAbsence(slots.get(0));
            }
            end(reader, versions, reason);
            return;
        }
        // A conditional write that got in between has seen the old version, so it precedes this deletion and goes too.
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            List<ObjectVersion> versions = versions(reader, slots);
            if (versions.isEmpty()) {
                return;
            }
            end(reader, versions, reason);
        }
        throw new ClusterException(ErrorCode.UNAVAILABLE, "other clients keep writing these keys; try again");
    }

    /** Deletes a key at a majority, unless {@code check} throws for the version that is current at the commit. The consensus has to check conditions. */
    void deleteChecked(BucketReader barrier, String slot, Consumer<ObjectVersion> check, Reason reason) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            BucketReader reader = attempt == 0 ? barrier : tables.barrier();
            List<ObjectVersion> versions = reader.versions(slot);
            List<ObjectVersion> live = versions.stream().filter(reader::isLive).toList();
            if (live.isEmpty()) {
                return;
            }
            check.accept(live.get(0));
            // A hidden version would become the current one.
            end(reader, live.subList(1, live.size()), Reason.REPLACED);
            Commit commit = tables.claims()
                    .requireFirst(
                            tables.commits().begin(), slot, versions.get(0).rowKey());
            addDeletion(commit, reader, live.get(0), reason);
            if (tryCommit(commit)) {
                return;
            }
        }
        throw VersionWriter.contention();
    }

    /**
     * Changes the tags of a key's current version at a majority, and returns false if it has none. Without conditions a successor would survive a
     * concurrent deletion, so the version keeps its row and its ID, and any concurrent end applies to it.
     */
    boolean retag(BucketReader barrier, String slot, UnaryOperator<ObjectVersion> change) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            BucketReader reader = attempt == 0 ? barrier : tables.barrier();
            List<ObjectVersion> versions = reader.versions(slot);
            ObjectVersion current =
                    versions.stream().filter(reader::isLive).findFirst().orElse(null);
            if (current == null) {
                return false;
            }
            ObjectVersion tagged = change.apply(current);
            Commit commit = tables.commits().begin();
            if (tables.checksConditions()) {
                tables.claims().requireFirst(commit, slot, versions.get(0).rowKey());
                addBeginning(commit, tagged.successor(VersionWriter.newId(executors)));
                addContinuation(commit, current, current);
            } else {
                addBeginning(commit, tagged);
            }
            if (commit.commit(Durability.MAJORITY) != Outcome.REJECTED) {
                return true;
            }
        }
        throw VersionWriter.contention();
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
        commit(tables.claims().vacate(tables.commits().begin(), slot));
    }

    /** Deletes all keys of a space at a majority. */
    void clear(BucketReader reader, String space, Reason reason) {
        new KeyListing(reader)
                .forEachPage(
                        space,
                        entries -> delete(
                                reader,
                                entries.stream().map(ObjectVersion::slot).toList(),
                                reason));
    }

    /** Ends versions that are sorted as in their table, at a majority. The oldest go first, so that none becomes current again. */
    void end(BucketReader reader, List<ObjectVersion> versions, Reason reason) {
        List<ObjectVersion> oldestFirst = new ArrayList<>(versions);
        Collections.reverse(oldestFirst);
        inCommits(oldestFirst, (commit, ending) -> addDeletion(commit, reader, ending, reason));
    }

    /** Ends a version without a successor, and its pin with it if that is possible. */
    private void addDeletion(Commit commit, BucketReader reader, ObjectVersion ending, Reason reason) {
        addEnd(commit, reader, ending, endOf(reason, ending.began()));
        pins.addRemoval(commit, reader, ending);
    }

    /** Ends versions of distinct keys at a majority. It stops at the first commit that is rejected, or that {@code guard} refuses; that may add conditions. */
    void endWhile(BucketReader reader, List<ObjectVersion> versions, Reason reason, Predicate<Commit> guard) {
        for (Iterator<ObjectVersion> left = versions.iterator(); left.hasNext(); ) {
            Commit commit = tables.commits().begin();
            while (left.hasNext() && hasRoom(commit)) {
                addDeletion(commit, reader, left.next(), reason);
            }
            if (!guard.test(commit) || !tryCommit(commit)) {
                return;
            }
        }
    }

    /** Replaces current versions by equal ones in another bucket, at a majority. Each begins in the commit that ends the other, so the pin stays. */
    void move(BucketReader reader, List<ObjectVersion> current, UnaryOperator<ObjectVersion> moved) {
        // A hidden version would become the current one.
        end(
                reader,
                current.stream()
                        .flatMap(version -> reader.versions(version.slot()).stream()
                                .filter(other -> other.rowKey().compareTo(version.rowKey()) > 0))
                        .toList(),
                Reason.REPLACED);
        inCommits(current, (commit, version) -> {
            // The ID is new, because the bucket may have had this version before, and an end is final.
            addBeginning(commit, moved.apply(version).successor(VersionWriter.newId(executors)));
            addContinuation(commit, version, moved.apply(version));
        });
    }

    /** Commits the writes of some items in their order, at a majority. Those of one item are never split. */
    <T> void inCommits(List<T> items, BiConsumer<Commit, T> writes) {
        for (Iterator<T> left = items.iterator(); left.hasNext(); ) {
            Commit commit = tables.commits().begin();
            while (left.hasNext() && hasRoom(commit)) {
                writes.accept(commit, left.next());
            }
            if (commit.size() > 0) {
                commit(commit);
            }
        }
    }

    /** Returns false if a commit is rejected even without its pins, which are then left to their review. */
    private static boolean tryCommit(Commit commit) {
        return commit.commitOrDropPins(Durability.MAJORITY) != Outcome.REJECTED;
    }

    /** For a commit without conditions of its own. */
    static void commit(Commit commit) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (tryCommit(commit)) {
                return;
            }
        }
        throw new ClusterException(ErrorCode.UNAVAILABLE, "other clients keep writing these keys; try again");
    }

    private static boolean hasRoom(Commit commit) {
        return commit.size() + WRITES_OF_STEP <= RecordCommit.MAX_WRITES
                && commit.bytes() + BYTES_OF_STEP <= RecordCommit.MAX_BYTES;
    }

    /** A clock that is behind must not leave a gap between a version and its successor, in which the key would seem not to have existed. */
    private ClaimEnd endOf(Reason reason, Instant notBefore) {
        Instant now = executors.clock().instant();
        boolean isBehind = now.isBefore(notBefore) && notBefore.isBefore(now.plus(MAX_SKEW));
        return new ClaimEnd(isBehind ? notBefore : now, reason);
    }

    /** A version whose record has returned, as by an import, keeps the time and the reason of its first end. */
    private void addEnd(Commit commit, BucketReader reader, ObjectVersion entry, ClaimEnd end) {
        ClaimRow row = ObjectRows.of(entry);
        tables.claims().remove(commit, row);
        if (entry.getsEnd()) {
            // The first end is written again, because it may not have reached a majority.
            tables.claims()
                    .changeEnd(
                            commit,
                            reader.claims()
                                    .end(entry.claimKey())
                                    .filter(first ->
                                            ObjectRows.findVersion(first).isPresent())
                                    .orElseGet(() -> row.withEnd(end)));
        }
    }

    /** Ends a version whose equal takes its place. The end has {@code shown}, so that it follows a version into another bucket. */
    private void addContinuation(Commit commit, ObjectVersion ending, ObjectVersion shown) {
        tables.claims().remove(commit, ObjectRows.of(ending));
        if (ending.getsEnd()) {
            ClaimEnd end = new ClaimEnd(executors.clock().instant(), Reason.REPLACED);
            tables.claims()
                    .changeEnd(
                            commit,
                            ObjectRows.continued(ObjectRows.of(shown, ending.claimId()))
                                    .withEnd(end));
        }
    }

    /** A commit that ends a pending claim. */
    Commit failure(BucketReader reader, ClaimRow pending) {
        Commit commit = tables.commits().begin();
        ClaimRow known = reader.claims().find(pending.claim().key()).orElse(pending);
        if (!known.claim().isLive()) {
            return tables.claims().changeEnd(tables.claims().remove(commit, pending), known);
        }
        // A restore can bring the pending row of a version that has been written since.
        return known.place().equals(pending.place())
                ? tables.claims()
                        .end(commit, pending, new ClaimEnd(executors.clock().instant(), Reason.FAILED))
                : tables.claims().vacate(commit, pending.place());
    }
}
