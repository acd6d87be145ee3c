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

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;

/**
 * Reads pins, also those of old exports of IPFS Cluster, with CIDs as links and numbers as types. As in Go, keys match in any case, unknown keys are skipped, and null
 * stands for a key that is absent. A reader caches peer IDs and times, so use one for a whole list. Not thread-safe.
 */
public final class PinJsonReader {
    private static final Instant UNSET = Instant.ofEpochSecond(-62_135_596_800L);

    /** Takes a field away from the reader, for inputs that give it another meaning. */
    public interface FieldOverride {
        /**
         * Offers a field whose value is not null.
         *
         * @param key the key in lower case
         * @param in a parser at the first token of the value
         * @param options the options read so far
         * @return true if the reader is to skip this field
         * @throws IllegalArgumentException if the value is invalid
         */
        boolean read(String key, JsonParser in, PinOptions.Builder options) throws IOException;
    }

    private final PinType defaultType;
    private final int defaultDepth;
    private final Consumer<OffsetDateTime> timeListener;
    private final ConversionCache<String, PeerId> peers = new ConversionCache<>(PeerId::parse);

    // Consecutive rows often have the same time.
    private String lastTimeText = "";
    private OffsetDateTime lastTime = OffsetDateTime.MIN;

    /**
     * Creates a reader.
     *
     * @param defaultType the type of a pin without {@code type}
     * @param defaultDepth the depth of a pin without {@code max_depth}
     * @param timeListener receives each time with the offset in which it was written
     */
    public PinJsonReader(PinType defaultType, int defaultDepth, Consumer<OffsetDateTime> timeListener) {
        this.defaultType = defaultType;
        this.defaultDepth = defaultDepth;
        this.timeListener = timeListener;
    }

    /**
     * Reads the object that starts at the parser's current token, and leaves the parser at its end.
     *
     * @param override is offered each field first; null if the reader takes them all
     * @throws IllegalArgumentException if the value is not an object, has no CID, or has an invalid field
     * @throws IOException if the input fails or is not JSON
     */
    public Pin read(JsonParser in, @Nullable FieldOverride override) throws IOException {
        if (in.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("a pin must be a JSON object");
        }
        Fields fields = new Fields();
        for (String key = in.nextFieldName(); key != null; key = in.nextFieldName()) {
            if (in.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            try {
                String lowerCase = key.toLowerCase(Locale.ROOT);
                if (override == null || !override.read(lowerCase, in, fields.options)) {
                    fields.read(lowerCase, in);
                }
                in.skipChildren();
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
            }
        }
        return fields.pin();
    }

    /**
     * The string at the parser's current token.
     *
     * @throws IllegalArgumentException if the token is not a string
     */
    public static String string(JsonParser in) throws IOException {
        if (in.currentToken() != JsonToken.VALUE_STRING) {
            throw new IllegalArgumentException("must be a string");
        }
        return in.getText();
    }

    private static int integer(JsonParser in) throws IOException {
        if (in.currentToken() != JsonToken.VALUE_NUMBER_INT) {
            throw new IllegalArgumentException("must be an integer");
        }
        return in.getIntValue();
    }

    private static long unsigned(JsonParser in) throws IOException {
        try {
            return Long.parseUnsignedLong(in.getText());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("must be an integer from 0 to " + Long.toUnsignedString(-1), e);
        }
    }

    /** The text of a CID that is written as a string or as a link. */
    private static String cidText(JsonParser in) throws IOException {
        return in.currentToken() == JsonToken.START_OBJECT ? stringMap(in).getOrDefault("/", "") : string(in);
    }

    private static @Nullable Cid optionalCid(JsonParser in) throws IOException {
        String text = cidText(in);
        return text.isEmpty() ? null : Cid.parse(text);
    }

    private static PinType type(JsonParser in) throws IOException {
        return in.currentToken() == JsonToken.VALUE_NUMBER_INT
                ? PinType.ofBit(in.getLongValue())
                : PinType.ofText(string(in));
    }

    private static <T> List<T> list(JsonParser in, Function<String, T> parse) throws IOException {
        if (in.currentToken() != JsonToken.START_ARRAY) {
            throw new IllegalArgumentException("must be a list");
        }
        List<T> items = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            String text = string(in);
            // Go writes a peer ID that it could not decode as an empty string.
            if (!text.isEmpty()) {
                items.add(parse.apply(text));
            }
        }
        return items;
    }

    private static Map<String, String> stringMap(JsonParser in) throws IOException {
        if (in.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("must be an object");
        }
        Map<String, String> map = new TreeMap<>();
        for (String key = in.nextFieldName(); key != null; key = in.nextFieldName()) {
            in.nextToken();
            map.put(key, string(in));
        }
        return map;
    }

    private @Nullable Instant time(JsonParser in) throws IOException {
        String text = string(in);
        if (text.isEmpty() || text.equals(Rfc3339.UNSET)) {
            return null;
        }
        if (!text.equals(lastTimeText)) {
            try {
                lastTime = OffsetDateTime.parse(text);
            } catch (DateTimeException e) {
                throw new IllegalArgumentException("not an RFC 3339 time: \"" + text + "\"", e);
            }
            lastTimeText = text;
        }
        timeListener.accept(lastTime);
        Instant time = lastTime.toInstant();
        return time.equals(UNSET) ? null : time;
    }

    /** The fields of one object. */
    private final class Fields {
        private final PinOptions.Builder options = PinOptions.builder();
        private int min;
        private int max;
        private @Nullable Cid cid;
        private PinType type = defaultType;
        private List<PeerId> allocations = List.of();
        private int depth = defaultDepth;
        private @Nullable Cid reference;
        private @Nullable Instant timestamp;

        void read(String key, JsonParser in) throws IOException {
            switch (key) {
                case "replication_factor_min" -> min = integer(in);
                case "replication_factor_max" -> max = integer(in);
                case "name" -> options.name(string(in));
                case "mode" -> options.mode(PinMode.ofText(string(in)));
                case "shard_size" -> options.shardSize(unsigned(in));
                case "user_allocations" -> options.userAllocations(list(in, peers::get));
                case "expire_at" -> options.expireAt(time(in));
                case "metadata" -> options.metadata(stringMap(in));
                case "pin_update" -> options.pinUpdate(optionalCid(in));
                case "origins" -> options.origins(list(in, Multiaddr::parse));
                case "cid" -> cid = Cid.parse(cidText(in));
                case "type" -> type = type(in);
                case "allocations" -> allocations = list(in, peers::get);
                case "max_depth" -> depth = integer(in);
                case "reference" -> reference = optionalCid(in);
                case "timestamp" -> timestamp = time(in);
                default -> {}
            }
        }

        Pin pin() {
            if (cid == null) {
                throw new IllegalArgumentException("it has no cid");
            }
            return new Pin(
                    cid,
                    type,
                    allocations,
                    depth,
                    reference,
                    timestamp,
                    options.replication(min, max).build());
        }
    }
}
