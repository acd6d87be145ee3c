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

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Caller;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.claim.BackupRules;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.ClaimSummary;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.claim.UndoRules;

/** The rules of buckets for the ledger of claims. */
final class ObjectKind implements ClaimKind {
    private static final Traits TRAITS = new Traits(ObjectRows.KIND, false, true, false);
    private static final Set<ClaimEnd.Reason> DISCARDING =
            EnumSet.of(ClaimEnd.Reason.DELETED, ClaimEnd.Reason.REMOVED, ClaimEnd.Reason.EXPIRED_BY_RULE);

    private final BucketsModule module;
    private final BucketReader local;
    private final ObjectUndo undo;

    ObjectKind(BucketsModule module, Part<Claims> ledger) {
        this.module = module;
        local = module.tables().local();
        undo = new ObjectUndo(module, ledger);
    }

    @Override
    public Traits traits() {
        return TRAITS;
    }

    @Override
    public Optional<ClaimTable> table() {
        return Optional.of(module.tables().claims());
    }

    /** An object belongs to its bucket's user, whoever has written it. */
    @Override
    public Claim present(ClaimRow row) {
        Claim stored = row.claim();
        boolean isObject = ObjectRows.isObject(row);
        // A discarded part is never listed, but fills the trash of the user who has written it.
        String writer = isDiscardedPart(row) ? stored.user() : "";
        return new Claim(
                row.group().isEmpty() ? stored.owner() : local.owner(row),
                stored.cid(),
                isObject || (stored.isLive() && stored.type() == Claim.Type.EMPTY)
                        ? stored.type()
                        : Claim.Type.INTERNAL,
                stored.key(),
                // Without the bucket's record, no user may see the object.
                isObject
                        ? local.buckets()
                                .get(row.group())
                                .map(bucket -> bucket.bucket().user())
                                .orElse("")
                        : writer,
                isObject || row.place().startsWith(ObjectRows.PENDING)
                        ? stored.label()
                        : row.place().split("/", 2)[0],
                "",
                stored.bytes(),
                stored.began(),
                stored.end());
    }

    /** The sweep also ends the parts of a completed upload, as expired. */
    private static boolean isDiscardedPart(ClaimRow row) {
        ClaimEnd end = row.claim().end();
        return ObjectRows.isPart(row) && end != null && DISCARDING.contains(end.reason());
    }

    @Override
    public Optional<Cursor<Claim>> live(ClaimSelector selector) {
        int slash = selector.label().indexOf('/');
        String bucketPrefix = slash < 0 ? selector.label() : selector.label().substring(0, slash + 1);
        String key = selector.label().substring(bucketPrefix.length());
        if (key.isEmpty() && !selector.isPrefix()) {
            return Optional.of(Cursor.empty());
        }
        Cursor<BucketRow> buckets = Cursors.paged(last -> local.buckets()
                .entries(bucketPrefix, last.map(row -> row.key() + '\0').orElse(""))
                .map(Map.Entry::getValue)
                .filter(row -> selector.user() == null || row.bucket().user().equals(selector.user()))
                .take(1));
        return Optional.of(Cursors.flatMap(buckets, row -> objectsIn(row.objects(), key, selector.isPrefix()))
                .map(object -> present(ObjectRows.of(object))));
    }

    private Cursor<ObjectVersion> objectsIn(String space, String key, boolean isPrefix) {
        return isPrefix
                ? Cursors.flatMap(new KeyListing(local).pages(space, key), page -> Cursor.of(page.items()))
                : Cursor.of(local.current(KeyCodec.slot(space, key)).stream().toList());
    }

    @Override
    public Optional<Cursor<Claim>> live(Cid cid, Caller caller) {
        Cursor<ClaimRow> firstOfBuckets = Cursor.of(local.claims().owners(cid))
                .filter(row -> !row.group().isEmpty()
                        && !readableKeys(row.group(), caller, true).isEmpty());
        return Optional.of(
                Cursors.flatMap(firstOfBuckets, local.claims()::groupOf).map(this::present));
    }

    @Override
    public boolean opens(Claim claim, Caller caller) {
        return local.claims()
                .find(claim.key())
                .filter(ObjectRows::isObject)
                .flatMap(ObjectRows::findVersion)
                .filter(version -> readableKeys(version.bucket(), caller, claim.isLive())
                        .covers(version.object().key()))
                .isPresent();
    }

    private KeyScope readableKeys(String bucketKey, Caller caller, boolean withPublic) {
        return KeyScope.of(local.buckets().get(bucketKey).stream().flatMap(row -> {
            KeyScope own = BucketCatalog.mayUse(caller, row.bucket())
                    ? KeyScope.of(caller, row.bucket().name())
                    : KeyScope.of(Stream.empty());
            List<PublicGrant> grants =
                    withPublic && !own.isAll() ? module.access().grants(local, row) : List.of();
            return Stream.concat(own.prefixes().stream(), PublicAccess.readable(grants).prefixes().stream());
        }));
    }

    @Override
    public Optional<UndoRules> undo() {
        return Optional.of(undo);
    }

    @Override
    public Optional<List<ClaimSummary>> summarize(String user) {
        return Optional.of(module.usage().byBucket(user));
    }

    @Override
    public Optional<BackupRules> backup() {
        return Optional.of(new SavedObjects(this, module.tables()));
    }

    @Override
    public List<String> handOver(String from, String to) {
        return from.equals(to) ? List.of() : new BucketHandOver(module.commits(), from, to).run();
    }
}
