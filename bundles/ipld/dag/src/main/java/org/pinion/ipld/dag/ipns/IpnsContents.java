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
package org.pinion.ipld.dag.ipns;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.path.IpfsPath;

/**
 * What a serialized IPNS record claims, without any verification; for showing a record to a user. A field that is missing
 * or malformed is null.
 *
 * @param sequence an unsigned number
 * @param hasLegacyFields whether the record has the fields of version 1 too
 */
public record IpnsContents(
        @Nullable IpfsPath value,
        @Nullable Number validityType,
        @Nullable Instant validUntil,
        @Nullable Number sequence,
        @Nullable Duration ttl,
        boolean hasLegacyFields) {
    /**
     * Reads a serialized record.
     *
     * @throws IllegalArgumentException if it is too large, is not a protobuf, or lacks the data of version 2
     */
    public static IpnsContents parse(byte[] serialized) {
        if (serialized.length > IpnsRecord.MAX_BYTES) {
            throw new IllegalArgumentException("the record exceeds the limit of " + IpnsRecord.MAX_BYTES + " bytes");
        }
        IpnsEntry entry = IpnsEntry.parse(serialized);
        if (entry.data.length == 0 || !(DagCbor.decode(entry.data) instanceof Map<?, ?> data)) {
            throw new IllegalArgumentException("the record is missing its data field");
        }
        return new IpnsContents(
                data.get("Value") instanceof byte[] value ? path(value) : null,
                data.get("ValidityType") instanceof Number type ? type : null,
                data.get("Validity") instanceof byte[] validity ? time(validity) : null,
                data.get("Sequence") instanceof Number sequence ? sequence : null,
                data.get("TTL") instanceof Long nanos ? Duration.ofNanos(nanos) : null,
                entry.signatureV1.length > 0 || entry.value.length > 0);
    }

    private static @Nullable IpfsPath path(byte[] value) {
        try {
            return IpnsRecord.pathOf(value);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static @Nullable Instant time(byte[] text) {
        try {
            return OffsetDateTime.parse(new String(text, StandardCharsets.US_ASCII))
                    .toInstant();
        } catch (DateTimeParseException malformed) {
            return null;
        }
    }
}
