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

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.BucketException;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.claim.UndoRules;

/**
 * Gives ended objects back to their keys, as new versions. Thread-safe; blocks.
 *
 * @spec bundles/buckets/README.md "A restore"
 */
final class ObjectUndo implements UndoRules {
    private final BucketsModule module;
    private final BucketTables tables;
    private final Part<Claims> ledger;

    ObjectUndo(BucketsModule module, Part<Claims> ledger) {
        this.ledger = ledger;
        this.module = module;
        tables = module.tables();
    }

    @Override
    public Standing standing(Claim ended) {
        BucketReader local = tables.local();
        ObjectVersion entry = local.claims()
                .end(ended.key())
                .filter(end -> !ObjectRows.isContinued(end))
                .flatMap(ObjectRows::findVersion)
                .orElse(null);
        if (entry == null || !entry.isObject()) {
            return Standing.OBSOLETE;
        }
        return local.current(entry.slot())
                .map(current -> current.hasContentOf(entry) ? Standing.OBSOLETE : Standing.TAKEN)
                .orElseGet(() -> local.hasLostName(entry.bucket()) ? Standing.TAKEN : Standing.FREE);
    }

    @Override
    public String restore(Claim claim, Restore how) {
        BucketReader reader = tables.barrier();
        ObjectVersion former = versionOf(reader, claim)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND, "the cluster no longer has a record of that version of " + claim.label()));
        requireKey(how.caller(), former);
        BucketRow bucket = bucketFor(reader, former);
        Optional<ObjectVersion> current = reader.current(former.slot());
        if (current.filter(former::hasContentOf).isEmpty()) {
            if (!how.replaces()) {
                requireFree(current, former);
            }
            module.writer().requireAllowed(former.cid());
            if (!how.isDryRun()) {
                write(reader, former, bucket, how);
            } else if (!how.isAdmitted()) {
                module.writer().checkQuota(former);
            }
        }
        if (!bucket.deleted()) {
            return Lifecycle.read(reader, bucket.id())
                    .flatMap(rules -> rules.endOf(current.filter(former::hasContentOf)
                            .orElseGet(() -> module.writer().restored(former))))
                    .map(end -> "a lifecycle rule expires it at " + end)
                    .orElse("");
        }
        if (!how.isDryRun()) {
            module.settings().reset(reader, bucket.withDeleted(false));
        }
        return "its deleted bucket returns with it";
    }

    private static void requireKey(Caller caller, ObjectVersion version) {
        BucketRights.of(caller, BucketRow.nameOf(version.bucket()))
                .requireKey(version.object().key());
    }

    private void write(BucketReader reader, ObjectVersion former, BucketRow bucket, Restore how) {
        List<PeerId> holders = how.content().allocations();
        // The long wait is only for a copy that can be fetched from a holder.
        boolean fetches = !holders.isEmpty() && holders.size() < bucket.bucket().minCopies();
        BiConsumer<BucketReader, Optional<ObjectVersion>> check = (records, current) -> {
            if (!how.replaces()) {
                // The key may have been written at another peer during the wait for the copies.
                requireFree(
                        tables.checksConditions() ? current : tables.barrier().current(former.slot()), former);
            }
        };
        module.writer()
                .write(
                        reader,
                        module.writer().restored(former),
                        new VersionWriter.Terms(
                                holders, !fetches, check, false, () -> {}, List.of(), how.isAdmitted()));
    }

    private static Optional<ObjectVersion> versionOf(BucketReader reader, Claim claim) {
        return reader.version(claim.key()).filter(ObjectVersion::isObject);
    }

    private static String slotOf(Claim live) {
        return KeyCodec.slot(
                BucketRow.objectsOfClaim(live.key()),
                live.label().substring(live.label().indexOf('/') + 1));
    }

    /** The bucket of a version, unless it is deleted and cannot return. */
    private BucketRow bucketFor(BucketReader reader, ObjectVersion former) {
        String name = BucketRow.nameOf(former.bucket());
        BucketRow row = reader.buckets()
                .get(former.bucket())
                .orElseThrow(() -> new BucketException(
                        BucketException.Reason.NO_SUCH_BUCKET,
                        "the cluster has no record of the bucket " + name + "; its user has to create it again"));
        if (!reader.exists(row)) {
            if (reader.hasLostName(row.key())) {
                throw new BucketException(
                        BucketException.Reason.BUCKET_ALREADY_EXISTS,
                        "its bucket was deleted, and the name " + name + " belongs to another user now");
            }
            BucketCatalog.requireRoom(module.usage(), row.bucket().user());
        }
        return row;
    }

    private static void requireFree(Optional<ObjectVersion> current, ObjectVersion former) {
        if (current.filter(other -> !other.hasContentOf(former)).isPresent()) {
            throw new BucketException(
                    BucketException.Reason.PRECONDITION_FAILED,
                    "the key has other content now; use --as-of to replace it");
        }
    }

    @Override
    public boolean revive(Claim ended, @Nullable Instant now) {
        BucketReader reader = tables.barrier();
        ObjectVersion former = versionOf(reader, ended).orElse(null);
        if (former == null) {
            return false;
        }
        try {
            BucketRow bucket = bucketFor(reader, former);
            module.writer().requireAllowed(former.cid());
            if (reader.current(former.slot()).isEmpty()) {
                ObjectVersion again = module.writer().restored(former);
                if (!module.commits()
                        .put(
                                reader,
                                again,
                                false,
                                (records, current) -> requireFree(current, former),
                                List.of(),
                                false)) {
                    throw VersionWriter.contention();
                }
                if (bucket.deleted()) {
                    module.settings().reset(reader, bucket.withDeleted(false));
                }
                return true;
            }
        } catch (BucketException cannotReturn) {
            // The key's current object may keep the content nevertheless.
        }
        return reader.current(former.slot())
                .filter(current -> current.cid().equals(former.cid()))
                .isPresent();
    }

    @Override
    public String release(Claim current, Caller caller, boolean isDryRun) {
        BucketReader reader = tables.barrier();
        List<ObjectVersion> versions = reader.versions(slotOf(current));
        ObjectVersion newest =
                versions.stream().filter(reader::isLive).findFirst().orElse(null);
        if (newest == null) {
            return "";
        }
        requireKey(caller, newest);
        if (!newest.claimKey().equals(current.key())) {
            return "it has been written again during the restore";
        }
        if (newest.began().isAfter(module.executors().clock().instant().plus(VersionCommits.MAX_SKEW))) {
            return "a peer with a wrong clock has dated it " + newest.began() + ", so its age is unknown";
        }
        if (!isDryRun) {
            module.commits().end(reader, versions, BucketCatalog.reasonOfDeletion(caller, current.user()));
        }
        return "";
    }

    @Override
    public Remains remains(Claim ended) {
        BucketReader local = tables.local();
        return versionOf(local, ended)
                .map(object -> new ObjectRemains(local, ledger.get(), object, ended.endedAt())
                        .find(module.executors().clock().instant()))
                .orElse(Remains.NONE);
    }
}
