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
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.StoredObject;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;

/** Writes and ends versions, so that an acknowledged one always has its pin. Thread-safe; methods block. */
final class VersionWriter {
    /** Well below {@link BucketSweep#ORPHAN_AGE}, after which an owner without its version is ended. */
    private static final Duration MAX_WRITE_TIME = Duration.ofMinutes(30);

    /** For blocks that the holders have been sent, and need not fetch. */
    private static final Duration DELIVERED_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration HEARTBEAT = Duration.ofSeconds(5);
    private static final int MAX_ATTEMPTS = 50;
    private static final int MAX_ATTRIBUTE_BYTES = 32 << 10;

    private final BucketTables tables;
    private final ObjectOwners owners;
    private final BucketUsage usage;
    private final Executors executors;
    private final Part<PinStorage> storage;

    /**
     * What a write has to observe.
     *
     * @param holders the peers that have or should get the blocks
     * @param isDelivered whether they have them
     * @param check gets the current version, and throws if it must not be replaced
     * @param isConditional whether that check has to hold at the commit
     * @param heartbeat runs while the copies are awaited
     */
    record Terms(
            List<PeerId> holders,
            boolean isDelivered,
            Consumer<Optional<ObjectVersion>> check,
            boolean isConditional,
            Runnable heartbeat) {
        static final Terms PLAIN = new Terms(List.of(), true, current -> {}, false, () -> {});
    }

    VersionWriter(BucketTables tables, ObjectOwners owners, BucketUsage usage, Parts parts, Executors executors) {
        this.tables = tables;
        this.owners = owners;
        this.usage = usage;
        this.executors = executors;
        storage = parts.of(PinStorage.class);
    }

    static String newId(Executors executors) {
        return HexFormat.of().toHexDigits(executors.clock().millis()).substring(4)
                + HexFormat.of().toHexDigits(executors.random().nextLong());
    }

    /** A version that is not written yet. */
    ObjectVersion newVersion(String space, BucketRow bucket, String parent, StoredObject object) {
        int bytes = Documents.toJson(object.content()).length;
        if (bytes > MAX_ATTRIBUTE_BYTES) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the metadata has " + bytes + " bytes, and the limit is " + MAX_ATTRIBUTE_BYTES);
        }
        return new ObjectVersion(space, executors.clock().millis(), newId(executors), bucket.key(), parent, object);
    }

    /** Pins a version, waits for its copies, makes it the current one at a majority, and ends those that it replaces. */
    void write(ObjectVersion entry, Terms terms) {
        if (entry.hasPin()) {
            try {
                pin(entry, terms);
            } catch (RuntimeException notStored) {
                abandon(entry);
                throw notStored;
            }
        }
        commit(entry, terms);
        List<ObjectVersion> versions = tables.versions(entry.slot());
        tables.replicate();
        // The write has succeeded whatever becomes of this; the sweep ends what is left.
        var unused = end(obsolete(versions));
    }

    private void pin(ObjectVersion entry, Terms terms) {
        long began = executors.nanoTime();
        OwnerRow owner = OwnerRow.of(entry);
        tables.owners().put(owner.key(), owner);
        usage.added(owner);
        owners.claim(entry, terms.holders());
        Duration timeout = terms.isDelivered() ? DELIVERED_TIMEOUT : MAX_WRITE_TIME;
        CompletableFuture<StorageStatus> stored =
                storage.get().whenStored(entry.cid(), timeout).toCompletableFuture();
        try {
            while (Waits.pause(HEARTBEAT, stored) && executors.nanoTime() - began < MAX_WRITE_TIME.toNanos()) {
                terms.heartbeat().run();
            }
            if (!stored.isDone() || executors.nanoTime() - began >= MAX_WRITE_TIME.toNanos()) {
                throw new ClusterException(
                        ErrorCode.TIMEOUT, "the wait for the copies of " + entry.cid() + " has ended; try again");
            }
            Waits.await(stored, HEARTBEAT, "storing " + entry.cid());
        } finally {
            stored.cancel(false);
        }
    }

    /** Ends the owner of a version that is certain not to be written. */
    private void abandon(ObjectVersion entry) {
        if (entry.hasPin()) {
            var unused = endOwner(entry.ownerKey(), null);
        }
    }

    /** Where conditions are checked, every write has one: a slow plain write could otherwise land below a conditional one that has missed it. */
    private void commit(ObjectVersion entry, Terms terms) {
        boolean checksAtCommit = terms.isConditional()
                || (entry.isObject() && tables.quorum().get().checksConditions());
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            List<ObjectVersion> versions = tables.versions(entry.slot());
            try {
                terms.check().accept(versions.stream().filter(tables::isLive).findFirst());
            } catch (RuntimeException refused) {
                abandon(entry);
                throw refused;
            }
            ObjectVersion newest = versions.isEmpty() ? null : versions.get(0);
            ObjectVersion placed = entry.above(newest);
            if (!checksAtCommit) {
                tables.keys().put(placed.rowKey(), placed);
                return;
            }
            if (tables.keys()
                    .addIfFirst(placed.rowKey(), placed, placed.slot(), newest == null ? "" : newest.rowKey())) {
                return;
            }
        }
        abandon(entry);
        throw new ClusterException(ErrorCode.UNAVAILABLE, "too many clients write this key at once; try again");
    }

    /** The versions of one key other than the current one. A majority must have that one before they are ended. */
    List<ObjectVersion> obsolete(List<ObjectVersion> versions) {
        List<ObjectVersion> others = new ArrayList<>(versions);
        versions.stream().filter(tables::isLive).findFirst().ifPresent(others::remove);
        return others;
    }

    /** Deletes keys at a majority. */
    void delete(List<String> slots) {
        // A conditional write that got in between has seen the old version, so it precedes this deletion and goes too.
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            List<ObjectVersion> versions = slots.stream()
                    .flatMap(slot -> tables.versions(slot).stream())
                    .toList();
            if (versions.isEmpty()) {
                tables.replicate();
                return;
            }
            BucketTables.await(end(versions), "deleting the records, which may still take effect,");
        }
        throw new ClusterException(ErrorCode.UNAVAILABLE, "other clients keep writing these keys; try again");
    }

    /** Ends versions that are sorted as in their table. The oldest go first, so that none becomes current again. Never blocks. */
    CompletionStage<Void> end(List<ObjectVersion> versions) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = versions.size() - 1; i >= 0; i--) {
            ObjectVersion entry = versions.get(i);
            writes.add(tables.keys()
                    .deleteAsync(entry.rowKey())
                    .thenCompose(deleted -> entry.hasPin()
                            ? endOwner(entry.ownerKey(), entry.isObject() ? entry : null)
                            : CompletableFuture.completedFuture(null))
                    .toCompletableFuture());
        }
        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
    }

    /** Every peer has the pin reviewed when the end arrives. Never blocks. */
    CompletionStage<Void> endOwner(String ownerKey, @Nullable ObjectVersion restorable) {
        return tables.ends()
                .putAsync(ownerKey, new OwnerEndRow(executors.clock().instant(), restorable))
                .thenCompose(ended -> tables.owners().deleteAsync(ownerKey));
    }
}
