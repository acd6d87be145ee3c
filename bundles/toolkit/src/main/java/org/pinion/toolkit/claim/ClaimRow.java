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
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.table.RowFields;

/**
 * A claim as a {@link ClaimTable} stores it. Immutable.
 *
 * @param claim the fields that all kinds have. Its key is {@link ClaimTable#keyOf}
 * @param place its key among the live claims of its kind; empty to have it follow from the table's {@link ClaimTable.Order}
 * @param group what its feature counts it under, such as its bucket; may be empty. The claims of a group have equal terms, and their
 *     IDs are equal up to the last dash, so a pin lists only the first of them
 * @param chargedBytes what it counts against its user's quota
 * @param details the feature's own fields, with values that {@link DagCbor} can encode
 */
public record ClaimRow(Claim claim, String place, String group, long chargedBytes, Map<?, ?> details) {
    /** The field with the user, for a {@link org.pinion.spi.records.RecordCounter}. */
    public static final String USER = "user";
    /** The field with the group. */
    public static final String GROUP = "group";
    /** The field with the size. */
    public static final String BYTES = "bytes";
    /** The field with the charged bytes. */
    public static final String CHARGED = "charged";

    /** The row of a claim that has no further fields, and counts with its size. */
    public static ClaimRow of(Claim claim) {
        return new ClaimRow(claim, "", "", Math.max(0, claim.bytes()), Map.of());
    }

    /** The row that stands for a claim of which only the ID is known. */
    public static ClaimRow unknown(OwnerId id, Cid cid) {
        PinOwner owner = new PinOwner(id, "", PinOptions.NONE, "");
        return of(new Claim(
                owner, cid, Claim.Type.INTERNAL, ClaimTable.keyOf(cid, id.id()), "", "", "", -1, Instant.EPOCH, null));
    }

    /** This row with an end. */
    public ClaimRow withEnd(ClaimEnd end) {
        return new ClaimRow(claim.withEnd(end), place, group, chargedBytes, details);
    }

    /** The value of its record. The codec is needed only for a claim with terms. */
    public byte[] encode(Supplier<PinCodec> codec) {
        PinOwner owner = claim.owner();
        Map<String, Object> row = new HashMap<>();
        row.put("id", claim.id().id());
        row.put("cid", claim.cid());
        row.put("type", claim.type().name());
        row.put(USER, claim.user());
        row.put(BYTES, claim.bytes());
        row.put(CHARGED, chargedBytes);
        row.put("began", RowFields.exact(claim.began()));
        RowFields.putText(row, GROUP, group);
        RowFields.putText(row, "version", claim.version());
        RowFields.putText(row, "owner", owner.label());
        RowFields.putText(row, "protection", owner.protection());
        // A pin's name can take most of a row.
        if (!claim.label().equals(owner.terms().name())) {
            row.put("label", claim.label());
        }
        if (!owner.terms().equals(PinOptions.NONE)) {
            row.put("terms", codec.get().encode(Pin.of(claim.cid(), owner.terms())));
        }
        if (!details.isEmpty()) {
            row.put("details", details);
        }
        ClaimEnd end = claim.end();
        if (end != null) {
            row.putAll(Map.of(
                    "ended", RowFields.exact(end.time()), "reason", end.reason().name()));
            RowFields.putText(row, "place", place);
        }
        return DagCbor.encode(row);
    }

    /** {@code key} begins with the kind, and has the place of a live claim. */
    static ClaimRow decode(String key, byte[] value, Supplier<PinCodec> codec) {
        Map<?, ?> row = RowFields.decode(value);
        int slash = key.indexOf('/');
        Cid cid = RowFields.field(row, "cid", Cid.class);
        OwnerId id = new OwnerId(key.substring(0, slash), RowFields.text(row, "id"));
        PinOptions terms =
                row.get("terms") instanceof byte[] pin ? codec.get().decode(pin).options() : PinOptions.NONE;
        Instant ended = RowFields.exactTime(row, "ended");
        Claim claim = new Claim(
                new PinOwner(id, RowFields.textOrEmpty(row, "owner"), terms, RowFields.textOrEmpty(row, "protection")),
                cid,
                Claim.Type.valueOf(RowFields.text(row, "type")),
                ClaimTable.keyOf(cid, id.id()),
                RowFields.text(row, USER),
                row.get("label") instanceof String label ? label : terms.name(),
                RowFields.textOrEmpty(row, "version"),
                RowFields.number(row, BYTES),
                Objects.requireNonNull(RowFields.exactTime(row, "began")),
                ended == null ? null : new ClaimEnd(ended, ClaimEnd.Reason.named(RowFields.text(row, "reason"))));
        return new ClaimRow(
                claim,
                ended == null ? key.substring(slash + 1) : RowFields.textOrEmpty(row, "place"),
                RowFields.textOrEmpty(row, GROUP),
                RowFields.number(row, CHARGED),
                row.get("details") instanceof Map<?, ?> details ? details : Map.of());
    }
}
