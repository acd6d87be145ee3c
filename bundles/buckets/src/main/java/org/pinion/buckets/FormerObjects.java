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
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.DocumentField;
import org.pinion.json.document.Documents;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.claim.FormerTable;

/** Reads the three tables in which 0.4.0 has kept the versions, their owners and their ends. Pure. */
final class FormerObjects {
    static final String KEYS = "bucket-keys";
    static final String OWNERS = "bucket-owners";
    static final String ENDS = "bucket-ends";

    private FormerObjects() {}

    /** An owner with the key {@code CID/BUCKET_ID-ID}. It could precede its version. */
    record Owner(String key, String slot, String bucket, String user, long bytes) {}

    /** The end of an owner. That of a part or a snapshot has its version in a second row, whose key begins with the empty CID. */
    record End(
            Instant ended,
            @DocumentField(optional = true) @Nullable ObjectVersion entry,
            @DocumentField(optional = true) @Nullable String reason) {}

    static List<FormerTable> tables() {
        return List.of(
                new FormerTable(ENDS, ObjectContent.EMPTY + "/", (row, converted) -> end(row)),
                new FormerTable(ENDS, "", (row, converted) -> end(row)),
                new FormerTable(KEYS, "", (row, converted) -> FormerTable.Converted.of(ObjectRows.of(version(row)))),
                new FormerTable(OWNERS, "", (row, converted) -> FormerTable.Converted.of(pending(owner(row)))));
    }

    static ObjectVersion version(ClusterRecord row) {
        return Documents.fromJson(row.value(), ObjectVersion.class);
    }

    static Owner owner(ClusterRecord row) {
        return Documents.fromJson(row.value(), Owner.class);
    }

    /** The key of the claim that the key of an owner or an end stands for. */
    static String claimKey(String key) {
        return ClaimTable.keyOf(cidOf(key), idOf(key));
    }

    private static Cid cidOf(String key) {
        return Cid.parse(key.substring(0, key.indexOf('/')));
    }

    private static String idOf(String key) {
        return key.substring(key.indexOf('/') + 1);
    }

    private static ClaimRow pending(Owner owner) {
        return ObjectRows.pending(
                cidOf(owner.key), idOf(owner.key), owner.bucket, owner.user, owner.bytes, owner.slot.startsWith("p"));
    }

    private static List<FormerTable.Converted> end(ClusterRecord record) {
        End end = Documents.fromJson(record.value(), End.class);
        ObjectVersion entry = end.entry;
        ClaimRow row = entry == null
                ? ClaimRow.unknown(new OwnerId(ObjectRows.KIND, idOf(record.key())), cidOf(record.key()))
                : ObjectRows.of(entry, entry.isObject() ? idOf(record.key()) : entry.claimId());
        boolean isContinued = "HANDED_OVER".equals(end.reason) || "RETAGGED".equals(end.reason);
        ClaimEnd.Reason reason = isContinued ? ClaimEnd.Reason.REPLACED : ClaimEnd.Reason.named(end.reason);
        return List.of(new FormerTable.Converted(
                (isContinued ? ObjectRows.continued(row) : row).withEnd(new ClaimEnd(end.ended, reason)),
                entry != null && !entry.isObject()));
    }
}
