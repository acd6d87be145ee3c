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
package org.pinion.toolkit.claim;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.DocumentField;
import org.pinion.json.document.Documents;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.records.ClusterRecord;

/** Reads the tables {@code claims} and {@code claim-ends} of 0.4.0, which had the links and the claims of third parties. Pure. */
final class FormerClaims {
    private FormerClaims() {}

    /** A claim with the key {@code KIND/CID/ID}. */
    record Row(
            String user,
            String label,
            String version,
            String ownerLabel,
            String protection,
            String name,
            int minCopies,
            int maxCopies,
            long bytes,
            @DocumentField(optional = true) boolean internal,
            @DocumentField(optional = true) boolean direct,
            @DocumentField(optional = true) @Nullable Map<String, String> metadata,
            @DocumentField(optional = true) @Nullable Instant expires,
            @DocumentField(optional = true) @Nullable Instant began,
            @DocumentField(optional = true) @Nullable Instant ended,
            @DocumentField(optional = true) @Nullable String reason) {}

    static List<FormerTable> tablesOf(String kind) {
        FormerTable.Converter converter = (record, converted) -> convert(record);
        return List.of(
                new FormerTable("claim-ends", kind + "/", converter), new FormerTable("claims", kind + "/", converter));
    }

    private static List<FormerTable.Converted> convert(ClusterRecord record) {
        String[] names = record.key().split("/", 3);
        Row row = Documents.fromJson(record.value(), Row.class);
        PinOptions terms = PinOptions.builder()
                .name(row.name)
                .replication(row.minCopies, row.maxCopies)
                .expireAt(row.expires)
                .mode(row.direct ? PinMode.DIRECT : PinMode.RECURSIVE)
                .metadata(Objects.requireNonNullElse(row.metadata, Map.of()))
                .build();
        return FormerTable.Converted.of(ClaimRow.of(new Claim(
                new PinOwner(new OwnerId(names[0], names[2]), row.ownerLabel, terms, row.protection),
                Cid.parse(names[1]),
                row.internal ? Claim.Type.INTERNAL : Claim.Type.CONTENT,
                "",
                row.user,
                row.label,
                row.version,
                row.bytes,
                Objects.requireNonNullElse(row.began, Instant.EPOCH),
                row.ended == null ? null : new ClaimEnd(row.ended, ClaimEnd.Reason.named(row.reason)))));
    }
}
