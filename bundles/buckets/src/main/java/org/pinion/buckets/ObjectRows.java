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
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.StoredObject;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.table.RowFields;

/**
 * The claims that stand for versions. Pure.
 *
 * @spec bundles/buckets/README.md "Records"
 */
final class ObjectRows {
    static final String KIND = OwnerMarks.OBJECT;

    /** The space of the claims whose pins come first, until their versions are committed. */
    static final String PENDING = "w/";

    /** In the end of a version that goes on in another bucket or with other tags, so that there is nothing to restore. */
    private static final String CONTINUED = "continued";

    private static final String PART = "part";

    private ObjectRows() {}

    static ClaimRow of(ObjectVersion version) {
        return of(version, version.claimId());
    }

    /** The end of a version that was handed over keeps its former ID. */
    static ClaimRow of(ObjectVersion version, String id) {
        StoredObject object = version.object();
        ObjectContent content = object.content();
        Map<String, Object> details = new HashMap<>();
        details.put("id", version.id());
        details.put("modified", RowFields.exact(object.modified()));
        details.put("dag", content.dagBytes());
        RowFields.putText(details, "etag", content.etag());
        RowFields.putText(details, "upload", object.upload());
        RowFields.putText(details, "parent", version.parent());
        if (!content.attributes().isEmpty()) {
            details.put("attributes", content.attributes());
        }
        if (!content.holders().isEmpty()) {
            details.put(
                    "holders", content.holders().stream().map(PeerId::toString).toList());
        }
        Optional.ofNullable(version.agesFrom()).ifPresent(time -> details.put("ages", RowFields.exact(time)));
        Claim.Type type = version.isObject() ? Claim.Type.CONTENT : Claim.Type.INTERNAL;
        Claim claim = new Claim(
                new PinOwner(new OwnerId(KIND, id), "", PinOptions.NONE, ""),
                version.cid(),
                version.hasPin() ? type : Claim.Type.EMPTY,
                ClaimTable.keyOf(version.cid(), id),
                object.user(),
                version.label(),
                "",
                content.size(),
                version.began(),
                null);
        return new ClaimRow(claim, version.rowKey(), version.bucket(), version.chargedBytes(), details);
    }

    /** The claim of a version that is not written yet. */
    static ClaimRow pending(ObjectVersion version, long chargedBytes) {
        return pending(
                version.cid(),
                version.claimId(),
                version.bucket(),
                version.object().user(),
                chargedBytes,
                version.isPart());
    }

    static ClaimRow pending(Cid cid, String id, String bucket, String user, long chargedBytes, boolean isPart) {
        String key = ClaimTable.keyOf(cid, id);
        PinOwner owner = new PinOwner(new OwnerId(KIND, id), "", PinOptions.NONE, "");
        return new ClaimRow(
                new Claim(owner, cid, Claim.Type.INTERNAL, key, user, "", "", -1, Instant.EPOCH, null),
                PENDING + key,
                bucket,
                chargedBytes,
                isPart ? Map.of(PART, true) : Map.of());
    }

    /** Empty for a pending claim, and for an end without its version. */
    static Optional<ObjectVersion> findVersion(ClaimRow row) {
        return row.details().containsKey("id") ? Optional.of(version(row)) : Optional.empty();
    }

    static ObjectVersion version(ClaimRow row) {
        Claim claim = row.claim();
        Map<?, ?> details = row.details();
        ObjectContent content = new ObjectContent(
                claim.cid(),
                claim.bytes(),
                RowFields.number(details, "dag"),
                RowFields.textOrEmpty(details, "etag"),
                RowFields.map(details, "attributes", RowFields::text),
                RowFields.texts(details, "holders").stream().map(PeerId::parse).toList());
        return new ObjectVersion(
                row.place().substring(0, row.place().indexOf('/')),
                claim.began().toEpochMilli(),
                RowFields.text(details, "id"),
                row.group(),
                RowFields.textOrEmpty(details, "parent"),
                new StoredObject(
                        claim.label().substring(claim.label().indexOf('/') + 1),
                        content,
                        Objects.requireNonNull(RowFields.exactTime(details, "modified")),
                        claim.user(),
                        RowFields.textOrEmpty(details, "upload")),
                RowFields.exactTime(details, "ages"));
    }

    static boolean isObject(ClaimRow row) {
        return row.place().startsWith("o");
    }

    static boolean isPart(ClaimRow row) {
        return row.place().startsWith("p") || row.details().containsKey(PART);
    }

    static boolean isContinued(ClaimRow ended) {
        return ended.details().containsKey(CONTINUED);
    }

    static ClaimRow continued(ClaimRow row) {
        Map<Object, Object> details = new HashMap<>(row.details());
        details.put(CONTINUED, true);
        return new ClaimRow(row.claim(), row.place(), row.group(), row.chargedBytes(), details);
    }
}
