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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.claim.BackupRules;
import org.pinion.toolkit.claim.ClaimTable;

/** Reads the objects in the records of a backup, and compares them with the present ones. Thread-safe; blocks. */
record SavedObjects(ObjectKind kind, BucketTables present) implements BackupRules {
    private static final String PREFIX = ObjectRows.KIND + "/";

    @Override
    public List<String> tables() {
        return List.of(BucketTables.BUCKETS);
    }

    @Override
    public Cursor<Saved> claims(Function<String, Cursor<ClusterRecord>> tables) {
        // An earlier import can have left the row of a version beside its end.
        LongStream.Builder hashes = LongStream.builder();
        tables.apply(ClaimTable.ENDS).forEach(end -> hashes.add(hash(end.key())));
        tables.apply(FormerObjects.ENDS).forEach(end -> hashes.add(hash(PREFIX + FormerObjects.claimKey(end.key()))));
        long[] ends = hashes.build().sorted().toArray();
        AtomicReference<String> slot = new AtomicReference<>("");
        return Cursors.flatMap(
                        Cursor.of(List.of(ClaimTable.LIVE, FormerObjects.KEYS)),
                        table -> Cursors.present(tables.apply(table), this::versionOf))
                .filter(version ->
                        version.isObject() && Arrays.binarySearch(ends, hash(PREFIX + version.claimKey())) < 0)
                // The newest version of a key comes first.
                .filter(version -> !version.slot().equals(slot.getAndSet(version.slot())))
                .map(this::compare);
    }

    private Optional<ObjectVersion> versionOf(ClusterRecord row) {
        return row.table().equals(FormerObjects.KEYS)
                ? Optional.of(FormerObjects.version(row))
                : present.claims()
                        .placeIn(row.table(), row.key())
                        .flatMap(
                                place -> ObjectRows.findVersion(present.claims().decode(row)));
    }

    private Saved compare(ObjectVersion saved) {
        BucketReader local = present.local();
        Optional<ObjectVersion> current = local.current(saved.slot());
        boolean isCurrent = current.filter(saved::hasContentOf).isPresent();
        String obstacle = "";
        if (local.hasLostName(saved.bucket())) {
            obstacle = "the name " + BucketRow.nameOf(saved.bucket()) + " belongs to another user's bucket now";
        } else if (current.isPresent() && !isCurrent) {
            obstacle = "the key has other content now";
        }
        return new Saved(
                kind.present(ObjectRows.of(saved)),
                saved.slot(),
                isCurrent ? Need.NONE : Need.ROWS_OR_REVIVAL,
                obstacle);
    }

    @Override
    public Cursor<String> lostPlaces(Function<String, Cursor<ClusterRecord>> tables) {
        return tables.apply(BucketTables.BUCKETS).map(ClusterRecord::key).filter(present.local()::hasLostName);
    }

    @Override
    public Optional<String> placeOf(ClusterRecord row) {
        return switch (row.table()) {
            case BucketTables.BUCKETS -> Optional.of(row.key());
            case ClaimTable.LIVE ->
                present.claims().placeIn(row.table(), row.key()).map(SavedObjects::slotOf);
            case ClaimTable.PLACES ->
                Optional.of(slotOf(new String(row.value(), StandardCharsets.UTF_8)))
                        .filter(any -> row.key().startsWith(PREFIX));
            case FormerObjects.KEYS -> Optional.of(slotOf(row.key()));
            case FormerObjects.OWNERS -> Optional.of(FormerObjects.owner(row).slot());
            default -> Optional.empty();
        };
    }

    private static String slotOf(String place) {
        return place.substring(0, place.indexOf('\0') + 1);
    }

    private static long hash(String key) {
        return ByteBuffer.wrap(
                        Multihash.sha256(key.getBytes(StandardCharsets.UTF_8)).digest())
                .getLong();
    }
}
