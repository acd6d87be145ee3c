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
package org.pinion.names.common.store;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.toolkit.table.RowFields;

/**
 * A switch of a name to replicated content.
 *
 * @param id unique; it is the ID of the attempt that led to it
 * @param sequence orders the versions, and is the sequence number of their IPNS records
 * @param origin the sequence of the version that a rollback restored; otherwise its own
 * @param author the user or peer that published it
 * @param owner the user against whose quota it counts; empty for none
 * @param reservedBytes what its attempt had reserved of that quota; 0 if it needed no reservation
 * @param records the signed IPNS records by IPNS name; empty for a follow
 * @param details null for a follow, and if the row has none; see {@link VersionHistory#details}
 */
public record NameVersion(
        String id,
        Cid cid,
        long sequence,
        long origin,
        Instant time,
        String author,
        String owner,
        long reservedBytes,
        VersionPolicy policy,
        SourceSequences source,
        Map<String, byte[]> records,
        @Nullable VersionDetails details,
        VersionNotes notes)
        implements NameRow {
    /** The details are stored among the records. */
    private static final String DETAILS = "details";

    /** A policy with metadata is stored there too, and so are its {@link Inheritance} and the notes. */
    private static final String POLICY = "policy";

    private static final String NOTES = "notes";

    /** Copies the map. */
    public NameVersion {
        records = Map.copyOf(records);
    }

    /** The value of its IPNS records. */
    public String path() {
        return "/ipfs/" + cid;
    }

    /** This version with more or newer records. */
    public NameVersion withRecords(Map<String, byte[]> signed) {
        Map<String, byte[]> all = new HashMap<>(records);
        all.putAll(signed);
        return new NameVersion(
                id, cid, sequence, origin, time, author, owner, reservedBytes, policy, source, all, details, notes);
    }

    /** This version as later records of the followed name confirm it. */
    public NameVersion withSource(SourceSequences later) {
        return new NameVersion(
                id, cid, sequence, origin, time, author, owner, reservedBytes, policy, later, records, details, notes);
    }

    /** This version under another policy. */
    public NameVersion withPolicy(VersionPolicy changed) {
        return new NameVersion(
                id,
                cid,
                sequence,
                origin,
                time,
                author,
                owner,
                reservedBytes,
                changed,
                source,
                records,
                details,
                notes);
    }

    /** A copy that takes the place of this version after its end. All peers give it the same ID. */
    public NameVersion revived(Instant now) {
        return new NameVersion(
                revivedId(),
                cid,
                sequence + 1,
                origin + 1,
                time,
                author,
                owner,
                reservedBytes,
                policy,
                source,
                records,
                details,
                new VersionNotes(notes.bytes(), notes.isIncomplete(), notes.size(), now, notes.began()));
    }

    /** The ID of its {@linkplain #revived copy}. */
    public String revivedId() {
        return UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** The pin that it asks for. */
    public Pin pin() {
        return Pin.of(cid, policy.terms()).withTimestamp(time.truncatedTo(ChronoUnit.SECONDS));
    }

    /** This version with its number and options. */
    public NameVersion withDetails(VersionDetails given) {
        return new NameVersion(
                id, cid, sequence, origin, time, author, owner, reservedBytes, policy, source, records, given, notes);
    }

    /** This version with other notes. */
    public NameVersion withNotes(VersionNotes given) {
        return new NameVersion(
                id, cid, sequence, origin, time, author, owner, reservedBytes, policy, source, records, details, given);
    }

    /** This version with the settings that it has left out taken from its predecessor. */
    NameVersion inheritingFrom(NameVersion earlier) {
        Inheritance inheritance = policy.inheritance();
        if (inheritance.settings().isEmpty()) {
            return this;
        }
        NameVersion resolved = withPolicy(policy.inheritingFrom(earlier.policy));
        return details == null || earlier.details == null
                ? resolved
                : resolved.withDetails(new VersionDetails(
                        details.number(),
                        details.options().inheritingFrom(earlier.details.options(), inheritance),
                        details.copies()));
    }

    static NameVersion read(String id, Map<?, ?> row) {
        Map<String, byte[]> records = RowFields.map(row, "records", RowFields::bytes);
        byte[] details = records.remove(DETAILS);
        byte[] policy = records.remove(POLICY);
        byte[] notes = records.remove(NOTES);
        byte[] inheritance = records.remove(Inheritance.FIELD);
        return new NameVersion(
                id,
                RowFields.cid(row),
                RowFields.number(row, "sequence"),
                RowFields.number(row, "origin"),
                RowFields.time(row, "time"),
                RowFields.text(row, "author"),
                RowFields.textOrEmpty(row, "owner"),
                RowFields.numberOrZero(row, "reserved"),
                VersionPolicy.read(policy != null && DagCbor.decode(policy) instanceof Map<?, ?> whole ? whole : row)
                        .withEncodedInheritance(inheritance),
                SourceSequences.read(row),
                records,
                details == null ? null : VersionDetails.decode(details),
                notes == null ? VersionNotes.NONE : VersionNotes.decode(notes));
    }

    @Override
    public Map<String, Object> row() {
        Map<String, byte[]> stored = new HashMap<>(records);
        if (details != null) {
            stored.put(DETAILS, details.encode());
        }
        if (!notes.equals(VersionNotes.NONE)) {
            stored.put(NOTES, notes.encode());
        }
        Optional.ofNullable(policy.encodeInheritance()).ifPresent(encoded -> stored.put(Inheritance.FIELD, encoded));
        Map<String, Object> row = policy.newRow();
        if (row.remove("metadata") != null) {
            stored.put(POLICY, DagCbor.encode(policy.newRow()));
        }
        row.putAll(Map.of("cid", cid.toString(), "sequence", sequence, "origin", origin, "time", time.toEpochMilli()));
        row.putAll(Map.of("author", author, "owner", owner, "source", source.byName(), "records", stored));
        row.put("reserved", reservedBytes);
        return row;
    }
}
