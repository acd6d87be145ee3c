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
package org.pinion.json;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.IpfsId;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.consensus.QuorumState;

/**
 * Writes records by their {@link RecordShape}, alone or in maps and lists, with the empty values and the numbers of IPFS Cluster.
 * Pins and statuses have a faster writer. Any thread.
 */
public final class RecordWriter {

    private static final Set<Object> EMPTY = Set.of("", 0L, List.of(), Map.of());

    private final Function<Instant, ZoneOffset> offsets;

    /**
     * Creates a writer for generators of {@link GoJson}.
     *
     * @param offsets gives the UTC offset of an alert's time; the times that Pinion adds are in UTC
     */
    public RecordWriter(Function<Instant, ZoneOffset> offsets) {
        this.offsets = offsets;
    }

    /** Writes one value. */
    public void write(JsonGenerator out, @Nullable Object value) throws IOException {
        PlainJson.write(out, plain(value));
    }

    /** The fields of a record, in a map that can take more. */
    public static Map<String, @Nullable Object> fields(Record record) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        try {
            for (RecordShape.Field field : RecordShape.of(record.getClass()).fields()) {
                Object value = field.accessor().invoke(record);
                if (!field.optional()) {
                    fields.put(field.key(), value);
                } else if (value != null && !EMPTY.contains(value)) {
                    // The optional numbers are sizes and counts, which are unsigned in Go.
                    fields.put(
                            field.key(),
                            value instanceof Long size ? new PlainJson.Raw(Long.toUnsignedString(size)) : value);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read a " + record.getClass().getName(), e);
        }
        return fields;
    }

    private @Nullable Object plain(@Nullable Object value) {
        if (value instanceof String text) {
            return GoJson.wellFormed(text);
        } else if (value instanceof Cid
                || value instanceof PeerId
                || value instanceof Multiaddr
                || value instanceof PlainJson.Raw) {
            return value;
        } else if (value instanceof Instant time) {
            return Rfc3339.format(time, ZoneOffset.UTC);
        } else if (value instanceof Double number) {
            return new PlainJson.Raw(decimal(number));
        } else if (value instanceof Enum<?> constant) {
            return constant.name().toLowerCase(Locale.ROOT);
        } else if (value instanceof Collection<?> items) {
            return items.stream().map(this::plain).toList();
        } else if (value instanceof Map<?, ?> fields) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            fields.forEach((key, field) -> object.put(GoJson.wellFormed(key.toString()), plain(field)));
            return object;
        }
        return value instanceof Record record ? plain(goFields(record)) : value;
    }

    /** Go embeds structs, has no null for a struct or a peer ID, and has nil lists for a peer that could not be reached. */
    private Map<String, @Nullable Object> goFields(Record record) {
        Map<String, @Nullable Object> fields = fields(record instanceof Alert alert ? alert.metric() : record);
        if (record instanceof Alert alert) {
            fields.put("triggered_at", Rfc3339.format(alert.triggeredAt(), offsets.apply(alert.triggeredAt())));
        } else if (record instanceof QuorumState) {
            fields.putIfAbsent("leader", "");
        } else if (record instanceof IpfsId node && node.id() == null) {
            fields.replace("addresses", List.of(), null);
        } else if (record instanceof PeerInfo peer && peer.ipfs() == null) {
            fields.put("ipfs", new IpfsId(null, List.of(), ""));
            if (!peer.error().isEmpty()) {
                fields.replaceAll((key, field) -> List.of().equals(field) ? null : field);
            }
        }
        return fields;
    }

    /** Formats a number as Go does: the shortest digits that identify it, with an exponent only at the extremes. */
    private static String decimal(double value) {
        double size = Math.abs(value);
        BigDecimal exact = new BigDecimal(Double.toString(value)).stripTrailingZeros();
        return value == 0 || (size >= 1e-6 && size < 1e21)
                ? exact.toPlainString()
                : exact.toString().replace('E', 'e');
    }
}
