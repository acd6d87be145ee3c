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

import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.table.Commit;

/**
 * Adds the pins that begin or end with a version to its commit. It makes those records quiet that then leave nothing to the sweep or the ledger,
 * and adds the conditions under which that is true. Thread-safe; blocks.
 *
 * @spec bundles/buckets/README.md "A write"
 */
record ObjectPins(BucketTables tables, Part<PinOwners> owners) {
    /** Adds the pin of new content, and returns false if the bucket's copies have changed since it was derived. */
    boolean addFirst(Commit commit, ObjectVersion version, DerivedPin pin, BucketReader reader) {
        PinOptions terms = pin.pin().options();
        return commit.addPin(
                pin,
                reader.buckets(),
                version.bucket(),
                (key, row) -> row.bucket().minCopies() == terms.replicationMin()
                        && row.bucket().maxCopies() == terms.replicationMax());
    }

    /**
     * For a version that comes with its pin. Content with an end may count as its user's trash, until the ledger sees the new claim. The
     * sweep has to see parts, objects under lifecycle rules, and versions that hide others.
     */
    void quiet(Commit commit, ObjectVersion version, BucketReader reader, boolean isInTrash, boolean hidesOthers) {
        String rules = SettingRow.Kind.LIFECYCLE.start(BucketRow.idOf(version.bucket()));
        boolean isSwept = hidesOthers
                || !version.isObject()
                || !reader.settings().keys(rules).take(1).isEmpty();
        if (!isSwept) {
            commit.requireFirstKey(tables.settings(), rules, "");
        }
        boolean isReviewed = isInTrash || reader.claims().hasEnds(version.cid());
        tables.claims().quiet(commit, version.claimKey(), version.rowKey(), !isSwept, !isReviewed);
    }

    /** Adds the removal of a pin whose only owner ends. The end itself stays reported, because the trash lists it. */
    void addRemoval(Commit commit, BucketReader reader, ObjectVersion ended) {
        PinOwners pins = owners.now();
        if (pins == null || !ended.hasPin()) {
            return;
        }
        pins.removalWith(ended.cid(), new OwnerId(ObjectRows.KIND, ended.claimId()))
                .ifPresent(removal ->
                        tables.claims().removePin(commit, removal, reader.claims(), ended.claimKey(), ended.rowKey()));
    }
}
