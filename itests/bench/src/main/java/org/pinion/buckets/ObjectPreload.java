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

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.StoredObject;
import org.pinion.cluster.owners.Ownership;
import org.pinion.cluster.owners.PinDerivation;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Documents;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Write;
import org.pinion.state.ProtobufPinCodec;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.table.internal.ChangeLogs;

/** Makes the commits and pins of one bucket, for a benchmark's stopped peers. It is in this package to use the real rows. */
public final class ObjectPreload {
    private static final String PREFIX = ObjectRows.KIND + "/";
    private static final int MIN_COPIES = 2;
    private static final int MAX_COPIES = 3;

    private final BucketRow bucket;
    private final SplittableRandom ids = new SplittableRandom(1);

    /** The versions that {@link #replace} has written last. */
    private final Map<String, ObjectVersion> current = new HashMap<>();

    /**
     * What the write of an object leaves.
     *
     * @param commit its records
     * @param pin its pin, without allocations
     */
    public record Written(RecordCommit commit, Pin pin) {}

    /** For a bucket and the user who has it and writes its objects. */
    public ObjectPreload(String name, String user) {
        bucket = new BucketRow(new Bucket(name, user, Instant.now(), MIN_COPIES, MAX_COPIES, List.of()), false);
    }

    /** The commit that creates the bucket. */
    public RecordCommit create() {
        return commit(List.of(put(BucketTables.BUCKETS, bucket.key(), bucket)));
    }

    /** Writes a new key. */
    public Written add(String key, Cid cid, long bytes) {
        ObjectVersion version = version(key, cid, bytes);
        PinOptions terms = PinOptions.builder()
                .name("bucket " + bucket.bucket().name())
                .replication(MIN_COPIES, MAX_COPIES)
                .build();
        PinOwner owner = new PinOwner(new OwnerId(ObjectRows.KIND, version.claimId()), "", terms, "an object");
        Pin pin = PinDerivation.derive(
                new Ownership(PinVersions.of(cid, null), null, List.of(owner), Map.of(), false),
                Pin.of(cid, terms).withTimestamp(Instant.now()),
                PinTerms.of(terms));
        return new Written(commit(begin(version)), pin);
    }

    /** Overwrites a key, or deletes it if {@code cid} is null. Empty if there is nothing to delete. */
    public Optional<RecordCommit> replace(String key, @Nullable Cid cid, long bytes) {
        List<Write> writes = new ArrayList<>();
        ObjectVersion ended = current.remove(key);
        if (cid != null) {
            ObjectVersion version = version(key, cid, bytes);
            current.put(key, version);
            writes.addAll(begin(version));
        }
        if (ended != null) {
            writes.add(new Write(ClaimTable.LIVE, PREFIX + ended.rowKey(), null));
            ClaimEnd end =
                    new ClaimEnd(Instant.now(), cid == null ? ClaimEnd.Reason.DELETED : ClaimEnd.Reason.REPLACED);
            writes.add(new Write(
                    ClaimTable.ENDS,
                    PREFIX + ended.claimKey(),
                    ObjectRows.of(ended).withEnd(end).encode(ProtobufPinCodec::new)));
            writes.add(new Write(ClaimTable.PLACES, PREFIX + ended.claimKey(), null));
        }
        return writes.isEmpty() ? Optional.empty() : Optional.of(commit(writes));
    }

    /** Its attributes are those of an upload by the AWS CLI. */
    private ObjectVersion version(String key, Cid cid, long bytes) {
        HexFormat hex = HexFormat.of();
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        String random = hex.toHexDigits(ids.nextLong());
        ObjectContent content = new ObjectContent(
                cid,
                bytes,
                bytes,
                random + random,
                Map.of("content-type", "application/octet-stream", "x-amz-checksum-crc64nvme", random.substring(0, 12)),
                List.of());
        return new ObjectVersion(
                bucket.objects(),
                now.toEpochMilli(),
                hex.toHexDigits(now.toEpochMilli()).substring(4) + random,
                bucket.key(),
                "",
                new StoredObject(key, content, now, bucket.bucket().user(), ""));
    }

    private static List<Write> begin(ObjectVersion version) {
        return List.of(
                new Write(
                        ClaimTable.LIVE,
                        PREFIX + version.rowKey(),
                        ObjectRows.of(version).encode(ProtobufPinCodec::new)),
                new Write(
                        ClaimTable.PLACES,
                        PREFIX + version.claimKey(),
                        version.rowKey().getBytes(StandardCharsets.UTF_8)));
    }

    private static Write put(String table, String key, Record row) {
        return new Write(table, key, Documents.toJson(row));
    }

    private static RecordCommit commit(List<Write> writes) {
        return new RecordCommit(writes, RecordCommit.Durability.LOCAL);
    }

    /** Records that the sweep has followed all changes so far, as it would have in a running peer. */
    public static void markSwept(Parts parts, ChangeLogs.Place end) {
        new ChangeLogs(parts, BucketSweep.PLACE).save(end);
    }
}
