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
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.StoredObject;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.content.ContentCommitter;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.guard.Guards;

/** Writes versions, so that an acknowledged one always has its copies. {@link ContentCommitter} orders the steps. Thread-safe; methods block. */
final class VersionWriter {
    private static final int MAX_ATTRIBUTE_BYTES = 32 << 10;
    private static final int TIME_DIGITS = 12;
    private static final Duration USUAL_SKEW = Duration.ofMinutes(1);

    private final BucketTables tables;

    private final VersionCommits commits;
    private final DefaultCopies copies;
    private final Guards guards;
    private final Executors executors;
    private final Part<ContentCommitter> committer;
    private final Part<PinOwners> pins;

    /**
     * What a write has to observe.
     *
     * @param holders the peers that have or should get the blocks
     * @param isDelivered whether they have them
     * @param check gets the records and the current version, and throws if that must not be replaced
     * @param isConditional whether that check has to hold at the commit
     * @param heartbeat runs while the copies are awaited
     * @param consumed the upload and the parts that the version completes, whose bytes the quota has counted; otherwise empty
     * @param isAdmitted whether the quota has been checked for a larger change to which the write belongs
     */
    record Terms(
            List<PeerId> holders,
            boolean isDelivered,
            BiConsumer<BucketReader, Optional<ObjectVersion>> check,
            boolean isConditional,
            Runnable heartbeat,
            List<ObjectVersion> consumed,
            boolean isAdmitted) {
        static final Terms PLAIN =
                new Terms(List.of(), true, (reader, current) -> {}, false, () -> {}, List.of(), false);
    }

    VersionWriter(VersionCommits commits, DefaultCopies copies, Guards guards, Parts parts) {
        this.commits = commits;
        tables = commits.tables();

        this.copies = copies;
        this.guards = guards;
        executors = commits.executors();
        committer = parts.of(ContentCommitter.class);
        pins = parts.of(PinOwners.class);
    }

    static String newId(Executors executors) {
        return idPrefix(executors.clock().instant())
                + HexFormat.of().toHexDigits(executors.random().nextLong());
    }

    /** What the IDs of a millisecond begin with. */
    static String idPrefix(Instant time) {
        return HexFormat.of().toHexDigits(time.toEpochMilli(), TIME_DIGITS);
    }

    static Instant timeOf(String id) {
        return Instant.ofEpochMilli(HexFormat.fromHexDigitsToLong(id, 0, TIME_DIGITS));
    }

    /** Throws if content is on the denylist. */
    void requireAllowed(Cid cid) {
        if (guards.denylist().blocks(cid)) {
            throw new BucketException(BucketException.Reason.ACCESS_DENIED, cid + " is on the denylist");
        }
    }

    /** Throws unless a version fits into its user's quota now. */
    void checkQuota(ObjectVersion entry) {
        admit(entry, entry.chargedBytes(), () -> {});
    }

    /** Throws if the metadata is too large. */
    static ObjectVersion requireFit(ObjectVersion version) {
        int bytes = Documents.toJson(version.object().content()).length;
        if (bytes > MAX_ATTRIBUTE_BYTES) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the metadata has " + bytes + " bytes, and the limit is " + MAX_ATTRIBUTE_BYTES);
        }
        return version;
    }

    /** A version that is not written yet. A slow clock of this peer does not make it older for lifecycle rules. */
    ObjectVersion newVersion(String space, BucketRow bucket, String parent, StoredObject object) {
        ObjectVersion version = requireFit(
                new ObjectVersion(space, executors.clock().millis(), newId(executors), bucket.key(), parent, object));
        Instant now = latestNow();
        return now.isAfter(version.began().plus(USUAL_SKEW)) ? version.agingFrom(now) : version;
    }

    /** An ended version as it is written again. It is modified now, so that mirrors and caches follow, and lifecycle rules count from now. */
    ObjectVersion restored(ObjectVersion former) {
        return former.successor(newId(executors)).restoredAt(latestNow().truncatedTo(ChronoUnit.MILLIS));
    }

    private Instant latestNow() {
        Instant own = executors.clock().instant();
        return Optional.ofNullable(pins.now())
                .flatMap(PinOwners::medianTime)
                .filter(own::isBefore)
                .orElse(own);
    }

    /** Has the content of a version stored, makes it the current one at a majority, and ends those that it replaces. */
    void write(BucketReader barrier, ObjectVersion entry, Terms terms) {
        if (!entry.hasPin()) {
            new NewVersion(barrier, entry, terms).put();
            return;
        }
        if (terms.consumed().isEmpty()) {
            guards.requireRoomInTrash(entry.object().user(), entry.cid());
        }
        // The job may not have seen yet that the cluster has grown.
        NewVersion version =
                new NewVersion(copies.adjust(barrier, entry.bucket()) ? tables.barrier() : barrier, entry, terms);
        committer
                .get()
                .commit(
                        new ContentCommitter.Content(
                                entry.cid(), entry.object().content().dagBytes(), terms.holders(), terms.isDelivered()),
                        version);
    }

    static ClusterException contention() {
        return new ClusterException(ErrorCode.UNAVAILABLE, "too many clients write this key at once; try again");
    }

    private void admit(ObjectVersion entry, long bytes, Runnable write) {
        String user = entry.object().user();
        if (user.isEmpty() || bytes == 0) {
            write.run();
        } else {
            guards.admit(user, bytes, write);
        }
    }

    /** The records of one write. It counts against its user's quota from the first of them. */
    private final class NewVersion implements ContentCommitter.NewOwner {
        private final BucketReader barrier;
        private final ObjectVersion entry;
        private final Terms terms;
        private boolean isRecorded;

        NewVersion(BucketReader barrier, ObjectVersion entry, Terms terms) {
            this.barrier = barrier;
            this.entry = entry;
            this.terms = terms;
        }

        @Override
        public PinOwner describe() {
            if (!isRecorded) {
                return barrier.owner(pending());
            }
            // The pin lists the first of the equal versions in a bucket.
            BucketReader local = tables.local();
            return local.owner(local.claims().withCid(entry.cid(), BucketRow.idOf(entry.bucket())).take(1).stream()
                    .filter(first -> first.group().equals(entry.bucket()))
                    .findFirst()
                    .orElseGet(this::pending));
        }

        private ClaimRow pending() {
            return ObjectRows.pending(entry, admitted());
        }

        /** The parts of a completed upload count until its commit. */
        private long admitted() {
            return terms.consumed().isEmpty() ? entry.chargedBytes() : 0;
        }

        private void admit(Runnable write) {
            VersionWriter.this.admit(entry, terms.isAdmitted() ? 0 : admitted(), write);
        }

        @Override
        public void record() {
            admit(() -> tables.claims().put(tables.commits().begin(), pending()).commit(RecordCommit.Durability.LOCAL));
            isRecorded = true;
            if (tables.commits().isBehind()) {
                // The pin is derived from this peer's own records, which have to include the bucket's copies.
                orAbandon(tables.commits()::catchUp);
            }
        }

        /** If that fails, the sweep does it. */
        @Override
        public void abandon() {
            if (isRecorded) {
                var unused = commits.failure(tables.local(), pending()).commitAsync(RecordCommit.Durability.LOCAL);
            }
        }

        @Override
        public void whileWaiting() {
            terms.heartbeat().run();
        }

        @Override
        public void commit() {
            if (isRecorded) {
                put();
            } else {
                admit(this::put);
            }
        }

        @Override
        public boolean commit(DerivedPin pin, boolean isInTrash) {
            AtomicBoolean hasPin = new AtomicBoolean();
            admit(() -> {
                hasPin.set(
                        terms.consumed().isEmpty() && commits.putWithPin(barrier, entry, this::check, pin, isInTrash));
                if (!hasPin.get()) {
                    put();
                }
            });
            return hasPin.get();
        }

        /** After a failed commit the owner stays, because the version may still take effect. */
        void put() {
            if (!commits.put(barrier, entry, terms.isConditional(), this::check, terms.consumed(), isRecorded)) {
                abandon();
                throw contention();
            }
        }

        private void check(BucketReader reader, Optional<ObjectVersion> current) {
            orAbandon(() -> {
                // A version whose owner has ended would replace the object by nothing.
                if (isRecorded && !reader.isLive(entry)) {
                    throw new ClusterException(
                            ErrorCode.TIMEOUT,
                            "the write of " + entry.cid() + " took so long that it was given up; try again");
                }
                terms.check().accept(reader, current);
            });
        }

        private void orAbandon(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException notWritten) {
                abandon();
                throw notWritten;
            }
        }
    }
}
