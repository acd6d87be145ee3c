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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.table.Commit;

/**
 * Presents the records of buckets as claims, whose key is the {@link ObjectVersion#ownerKey}. Equal objects of one bucket count as one owner, so that
 * the pin stays small. Thread-safe; blocks.
 *
 * @spec bundles/buckets/README.md "Claims"
 */
final class ObjectRecords implements ClaimRecords {
    static final String KIND = "object";

    private final VersionCommits commits;
    private final BucketTables tables;
    private final BucketReader local;

    ObjectRecords(VersionCommits commits) {
        this.commits = commits;
        tables = commits.tables();
        local = tables.local();
    }

    @Override
    public List<Source> sources() {
        // The buckets show that the kind is in use while it has only empty objects.
        return List.of(
                new Source(tables.owners(), Optional::of),
                new Source(tables.ends(), Optional::of),
                new Source(tables.buckets(), key -> Optional.empty()));
    }

    @Override
    public ClaimRecords.Group read(String key) {
        return claimOf(key)
                .map(claim -> new ClaimRecords.Group(List.of(claim), null))
                .orElse(ClaimRecords.Group.NONE);
    }

    @Override
    public Optional<Claim> find(Cid cid, String id) {
        return claimOf(cid + "/" + id);
    }

    /** The owner is read first, because the commit of an end deletes it. */
    private Optional<Claim> claimOf(String key) {
        Optional<OwnerRow> owner = local.owners().get(key);
        OwnerEndRow end = local.ends().get(key).orElse(null);
        if (end == null) {
            return owner.map(row -> local.version(row.slot(), key)
                    .filter(ObjectVersion::isObject)
                    .map(version -> toClaim(key, version))
                    .orElseGet(() -> internal(toOwner(row), key)));
        }
        ObjectVersion entry = end.entry();
        if (entry != null && entry.isPart() && end.isDiscarded()) {
            // It is never listed, but fills its user's trash.
            return Optional.of(new Claim(
                    new PinOwner(idOf(key), "", PinOptions.NONE, ""),
                    entry.cid(),
                    Claim.Type.INTERNAL,
                    key,
                    entry.object().user(),
                    "",
                    "",
                    entry.object().content().size(),
                    entry.began(),
                    end.toClaimEnd()));
        }
        Claim claim = entry != null && entry.isObject()
                ? toClaim(key, entry)
                : internal(new PinOwner(idOf(key), "", PinOptions.NONE, ""), key);
        return Optional.of(claim.withEnd(end.toClaimEnd()));
    }

    private static Claim internal(PinOwner owner, String key) {
        return new Claim(owner, OwnerRow.cidOf(key), Claim.Type.INTERNAL, key, "", "", "", -1, Instant.EPOCH, null);
    }

    Claim toClaim(String key, ObjectVersion object) {
        Optional<BucketRow> bucket = local.buckets().get(object.bucket());
        return new Claim(
                toOwner(key, object.bucket(), terms(object.bucket(), bucket)),
                object.cid(),
                object.hasPin() ? Claim.Type.CONTENT : Claim.Type.EMPTY,
                key,
                // Without the bucket's record, no user may see the object.
                bucket.map(row -> row.bucket().user()).orElse(""),
                object.label(),
                "",
                object.object().content().size(),
                object.began(),
                null);
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        List<PinOwner> owners = new ArrayList<>();
        String prefix = cid + "/";
        // Most content has one owner, and reading a second row is cheaper than a seek that finds nothing.
        for (List<OwnerRow> rows = unended(prefix, prefix).take(2); !rows.isEmpty(); ) {
            OwnerRow row = rows.get(0);
            owners.add(toOwner(row));
            rows = rows.size() == 1
                    ? List.of()
                    : unended(prefix, bucketPrefix(row.key()) + "~").take(2);
        }
        return owners;
    }

    /** The owner that the pin lists for a version and for the equal ones in its bucket. */
    PinOwner listedFor(ObjectVersion entry) {
        String prefix = bucketPrefix(entry.ownerKey());
        List<OwnerRow> first = unended(prefix, prefix).take(1);
        return toOwner(first.isEmpty() ? OwnerRow.of(entry) : first.get(0));
    }

    private static String bucketPrefix(String ownerKey) {
        return ownerKey.substring(0, ownerKey.lastIndexOf('-') + 1);
    }

    private Cursor<OwnerRow> unended(String prefix, String fromKey) {
        return local.owners()
                .entries(prefix, fromKey)
                .map(Map.Entry::getValue)
                .filter(row -> !local.ends().contains(row.key()));
    }

    static OwnerId idOf(String ownerKey) {
        return new OwnerId(KIND, ownerKey.substring(ownerKey.indexOf('/') + 1));
    }

    private PinOwner toOwner(OwnerRow row) {
        return toOwner(row, local);
    }

    static PinOwner toOwner(OwnerRow row, BucketReader reader) {
        PinOptions terms = terms(row.bucket(), reader.buckets().get(row.bucket()));
        return toOwner(
                row.key(),
                row.bucket(),
                row.isPart()
                        ? terms.toBuilder()
                                .metadata(Map.of(PinOwner.PART_KEY, "true"))
                                .build()
                        : terms);
    }

    private static PinOwner toOwner(String key, String bucketKey, PinOptions terms) {
        String bucket = BucketRow.nameOf(bucketKey);
        return new PinOwner(
                idOf(key), bucket, terms, "an object of the bucket " + bucket + "; delete it with an S3 client");
    }

    /** Followers can read a pin's name, so it has no key. Without the bucket's record, the cluster's factors apply. */
    PinOptions terms(String bucketKey) {
        return terms(bucketKey, local.buckets().get(bucketKey));
    }

    private static PinOptions terms(String bucketKey, Optional<BucketRow> bucket) {
        PinOptions.Builder terms = PinOptions.builder().name("bucket " + BucketRow.nameOf(bucketKey));
        bucket.ifPresent(
                row -> terms.replication(row.bucket().minCopies(), row.bucket().maxCopies()));
        return terms.build();
    }

    @Override
    public Cursor<Claim> live(ClaimSelector selector) {
        return selected(selector).map(object -> toClaim(object.ownerKey(), object));
    }

    /** The current objects whose label {@code BUCKET/KEY} and whose bucket's user a selector matches. */
    private Cursor<ObjectVersion> selected(ClaimSelector selector) {
        int slash = selector.label().indexOf('/');
        String bucketPrefix = slash < 0 ? selector.label() : selector.label().substring(0, slash + 1);
        String key = selector.label().substring(bucketPrefix.length());
        if (key.isEmpty() && !selector.isPrefix()) {
            return Cursor.empty();
        }
        Cursor<BucketRow> buckets = Cursors.paged(last -> local.buckets()
                .entries(bucketPrefix, last.map(row -> row.key() + '\0').orElse(""))
                .map(Map.Entry::getValue)
                .filter(row -> selector.user() == null || row.bucket().user().equals(selector.user()))
                .take(1));
        return Cursors.flatMap(buckets, row -> objectsIn(row.objects(), key, selector.isPrefix()));
    }

    private Cursor<ObjectVersion> objectsIn(String space, String key, boolean isPrefix) {
        return isPrefix
                ? Cursors.flatMap(new KeyListing(local).pages(space, key), page -> Cursor.of(page.items()))
                : Cursor.of(local.current(KeyCodec.slot(space, key)).stream().toList());
    }

    @Override
    public void end(Commit commit, Cid cid, String id, ClaimEnd end) {
        String key = cid + "/" + id;
        // An empty object has no owner that names its slot.
        Optional<ObjectVersion> version = cid.equals(ObjectContent.EMPTY)
                ? local
                        .keys()
                        .scan(KeyCodec.start(BucketRow.objectsOfOwner(key), ""))
                        .filter(object -> object.ownerKey().equals(key))
                        .take(1)
                        .stream()
                        .findFirst()
                : local.owners().get(key).flatMap(owner -> local.version(owner.slot(), key));
        version.ifPresentOrElse(
                ending -> commits.addEnd(commit, local, ending, OwnerEndRow.of(end, ending)),
                () -> commits.addOwnerEnd(commit, key, OwnerEndRow.of(end, null)));
    }

    /** Without its end, a record of the owner or of its version would count again, so those go first. */
    @Override
    public void prune(Commit commit, String key, Instant now, Instant oldestKept) {
        OwnerEndRow end = local.ends().get(key).orElse(null);
        if (end == null || !end.ended().isBefore(oldestKept)) {
            return;
        }
        Optional<OwnerRow> owner = local.owners().get(key);
        owner.map(OwnerRow::slot)
                .or(() -> Optional.ofNullable(end.entry()).map(ObjectVersion::slot))
                .flatMap(slot -> local.version(slot, key))
                .ifPresent(version -> commit.delete(tables.keys(), version.rowKey()));
        owner.ifPresent(row -> commit.delete(tables.owners(), key));
        commit.delete(tables.ends(), key);
    }
}
