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

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.StoredObject;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRow;

/**
 * Gives the buckets of a user to another one. A bucket's ID depends on its user, so its versions move into a new bucket of the same name. For one
 * run; blocks.
 *
 * @spec bundles/buckets/README.md "A handover"
 */
final class BucketHandOver {
    /** Further passes move what clients have written meanwhile. */
    private static final int MAX_PASSES = 5;

    private static final int PAGE = 1000;

    private final VersionCommits commits;
    private final BucketTables tables;
    private final BucketSettings settings;
    private final String from;
    private final String to;

    /** The new buckets, by the keys of the old ones. */
    private final Map<String, BucketRow> heirs = new HashMap<>();

    BucketHandOver(VersionCommits commits, String from, String to) {
        this.commits = commits;
        tables = commits.tables();
        settings = new BucketSettings(tables);
        this.from = from;
        this.to = to;
    }

    /** Returns a sentence for each bucket that stays with the first user. */
    List<String> run() {
        BucketReader reader = tables.barrier();
        List<String> left = new ArrayList<>();
        List<BucketRow> moved = new ArrayList<>();
        for (BucketRow row : reader.buckets()
                .scan("")
                .filter(one -> one.bucket().user().equals(from) && reader.exists(one))
                .take(BucketCatalog.MAX_ROWS)) {
            move(reader, row).ifPresentOrElse(left::add, () -> moved.add(row));
        }
        if (!heirs.isEmpty()) {
            moveEnds(tables.barrier());
        }
        // This comes last, so that a repetition finds the buckets whose handover was interrupted.
        moved.forEach(row -> settings.reset(tables.barrier(), row.withDeleted(true)));
        return left;
    }

    private Optional<String> move(BucketReader reader, BucketRow row) {
        Bucket old = row.bucket();
        BucketRow heir = new BucketRow(
                new Bucket(old.name(), to, old.created(), old.minCopies(), old.maxCopies(), old.cors()),
                false,
                row.copiesChosen());
        Optional<BucketRow> existing = reader.buckets().get(heir.key()).filter(reader::exists);
        if (existing.isEmpty()) {
            settings.reset(reader, heir);
        } else if (!existing.get().bucket().created().equals(old.created())) {
            return Optional.of("the bucket " + old.name() + " stays, because " + (to.isEmpty() ? "the operator" : to)
                    + " has another bucket of that name; delete one of them, and try again");
        }
        heirs.put(row.key(), heir);
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            BucketReader latest = tables.barrier();
            if (BucketRow.spacesOf(row.key()).stream().noneMatch(latest::hasEntries)) {
                return Optional.empty();
            }
            new KeyListing(latest).forEachPage(row.uploads(), page -> page.forEach(one -> moveUpload(latest, one)));
            moveSpace(latest, row.snapshots());
            moveSpace(latest, row.objects());
        }
        return Optional.of("some objects of the bucket " + old.name()
                + " stay, because clients keep writing to it; stop them, and try again");
    }

    /** The sweep ends the parts of an upload that does not exist, so both uploads exist while the parts move. */
    private void moveUpload(BucketReader reader, ObjectVersion upload) {
        ObjectVersion moved = inNewBucket(upload);
        tables.claims().put(tables.commits().begin(), ObjectRows.of(moved)).commit(RecordCommit.Durability.MAJORITY);
        moveSpace(reader, BucketRow.partsOf(upload.object().upload()));
        commits.end(reader, reader.versions(upload.slot()), ClaimEnd.Reason.REPLACED);
    }

    private void moveSpace(BucketReader reader, String space) {
        new KeyListing(reader)
                .forEachPage(
                        space,
                        page -> commits.move(
                                reader,
                                page.stream()
                                        .filter(version -> heirs.containsKey(version.bucket()))
                                        .toList(),
                                this::inNewBucket));
    }

    /** The ends move too, so that the new user can restore the buckets to a time before the handover. */
    private void moveEnds(BucketReader reader) {
        for (String next = ""; ; ) {
            List<ClaimRow> page = reader.claims().ends("", next).take(PAGE);
            if (page.isEmpty()) {
                return;
            }
            commits.inCommits(page, (commit, end) -> {
                if (heirs.containsKey(end.group())) {
                    ObjectRows.findVersion(end).ifPresent(entry -> {
                        ClaimRow moved = ObjectRows.of(
                                inNewBucket(entry), end.claim().id().id());
                        tables.claims()
                                .changeEnd(
                                        commit,
                                        (ObjectRows.isContinued(end) ? ObjectRows.continued(moved) : moved)
                                                .withEnd(Objects.requireNonNull(
                                                        end.claim().end())));
                    });
                }
            });
            next = page.get(page.size() - 1).claim().key() + '\0';
        }
    }

    /** What a manager has written into the bucket goes on counting against the manager's quota. */
    private ObjectVersion inNewBucket(ObjectVersion version) {
        BucketRow heir = Objects.requireNonNull(heirs.get(version.bucket()));
        UnaryOperator<String> renamed = text -> text.replaceFirst("^([ous])[0-9a-f]+", "$1" + heir.id());
        StoredObject object = version.object();
        return new ObjectVersion(
                renamed.apply(version.space()),
                version.order(),
                version.id(),
                heir.key(),
                renamed.apply(version.parent()),
                new StoredObject(
                        object.key(),
                        object.content(),
                        object.modified(),
                        object.user().equals(from) ? to : object.user(),
                        object.upload()),
                version.agesFrom());
    }
}
