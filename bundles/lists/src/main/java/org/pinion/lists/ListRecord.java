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
package org.pinion.lists;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.TextFile;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.config.GoDuration;

/**
 * The options in a JSON object or a CSV row, from which it makes items. A value is a string, a number, a boolean, a list or a
 * map. Not thread-safe.
 */
final class ListRecord {
    private static final String GO_ZERO_TIME = "0001-01-01T";

    private record Value(String key, int rank, Object value) {}

    private final Map<ListField, Value> values = new EnumMap<>(ListField.class);
    private final boolean isJson;
    private final PinOptions.Builder options = PinOptions.builder();
    private int replicationMin;
    private int replicationMax;
    private String mode = "";

    private boolean isWholeLine;
    private String cidKey = "";
    private String refusal = "";
    private boolean dropsMetadata;

    /** Text and CSV have only strings, from which a record that is not JSON reads its numbers, lists and objects. */
    ListRecord(boolean isJson) {
        this.isJson = isJson;
    }

    /** Sets what is known of a JSON object only at its end. The types of a whole line in the JSON of the REST API are checked strictly. */
    void setCidKey(String key, boolean wholeLine) {
        cidKey = key;
        isWholeLine = wholeLine;
    }

    /** Makes every item of this record invalid. */
    void refuse(String reason) {
        refusal = reason;
    }

    void nameIfAbsent(String name) {
        if (!name.isEmpty()) {
            values.putIfAbsent(ListField.NAME, new Value("name", Integer.MAX_VALUE, name));
        }
    }

    /** Sets a field, unless the heading is unknown or a preferred heading has set it. */
    void put(String key, ListField.@Nullable Heading heading, Object value) {
        if (heading != null) {
            values.merge(
                    heading.field(),
                    new Value(key, heading.rank(), value),
                    (old, now) -> old.rank < now.rank ? old : now);
        }
    }

    private String text(ListField field) {
        Value given = values.get(field);
        return given != null && given.value instanceof String text ? text.strip() : "";
    }

    /** Exports write "never" as nothing, as a word or as a zero time. */
    boolean isUnpinned() {
        String date = text(ListField.UNPINNED_AT);
        return text(ListField.STATUS).equalsIgnoreCase("unpinned")
                || (!date.isEmpty() && date.matches("(?!0001-|.*\\b1970\\b).*[1-9].*"));
    }

    /**
     * Makes the item for one of the record's references.
     *
     * @param now the start of {@code expire_in}
     * @param notes gets what is ignored
     */
    ListItem toItem(long line, ListedReference reference, Instant now, Set<String> notes) {
        IpfsPath path = reference.path();
        if (!refusal.isEmpty()) {
            return new ListItem.Invalid(line, refusal);
        }
        if (path == null) {
            return new ListItem.Invalid(line, (isJson ? "error decoding Cid: " : "") + reference.error());
        }
        for (Map.Entry<ListField, Value> field : values.entrySet()) {
            try {
                read(field.getKey(), field.getValue(), now);
            } catch (IllegalArgumentException e) {
                String prefix = field.getKey() == ListField.PIN_UPDATE
                        ? "error decoding Cid: "
                        : (isJson ? "field " : "column ") + field.getValue().key + " invalid: ";
                return new ListItem.Invalid(line, prefix + e.getMessage());
            }
        }
        if (mode.equals("indirect")) {
            return new ListItem.Skipped(line, ListItem.SkipReason.INDIRECT);
        }
        if (dropsMetadata) {
            notes.add("lists and objects inside metadata were not stored");
        }
        options.replication(replicationMin, replicationMax).mode(PinMode.ofText(mode));
        Value type = values.get(ListField.TYPE);
        boolean isOurs = isWholeLine
                && path.rootText().equals(reference.text())
                && (type == null || type.value.equals("pin") || type.value.equals(""));
        PinOptions built = options.build();
        return TextFile.isMalformed(built.name() + built.metadata())
                ? new ListItem.Invalid(line, PinListReader.NOT_DECODED)
                : new ListItem.Entry(line, path, built, !mode.isEmpty(), isOurs);
    }

    private void read(ListField field, Value given, Instant now) {
        Object value = given.value;
        switch (field) {
            case CID, UNPINNED_AT, STATUS, FOREIGN_ID, DERIVED -> {}
            case NAME -> options.name(isWholeLine && given.rank == 0 ? string(value) : scalar(value));
            case TYPE -> type(value);
            case MODE -> mode(string(value));
            case REPLICATION -> {
                replicationMin = integer(value);
                replicationMax = replicationMin;
            }
            case REPLICATION_MIN -> replicationMin = integer(value);
            case REPLICATION_MAX -> replicationMax = integer(value);
            case SHARD_SIZE -> options.shardSize(unsigned(value));
            case USER_ALLOCATIONS -> options.userAllocations(list(value, PeerId::parse));
            case EXPIRE_AT -> options.expireAt(time(string(value)));
            case EXPIRE_IN -> options.expireAt(now.plus(duration(string(value))));
            case METADATA -> metadata(given);
            case PIN_UPDATE -> options.pinUpdate(link(value).isEmpty() ? null : Cid.parse(link(value)));
            case ORIGINS -> options.origins(list(value, Multiaddr::parse));
        }
    }

    /** Kubo gives the mode as the type. Other services give a media type, which means nothing here. */
    private void type(Object value) {
        PinType type = value instanceof Number bit ? PinType.ofBit(bit.longValue()) : PinType.ofText(string(value));
        if (type != PinType.DATA && (type != PinType.BAD || value.equals(type.text()))) {
            throw new IllegalArgumentException("\"" + type.text() + "\" cannot be pinned, only \"pin\"");
        }
        mode(value.toString());
    }

    private void mode(String text) {
        String word = text.strip().toLowerCase(Locale.ROOT);
        if (word.startsWith("indirect")) {
            mode = "indirect";
        } else if (word.equals("direct") || word.equals("recursive")) {
            mode = word;
        }
    }

    private void metadata(Value given) {
        // In lists of tokens, the metadata is content of its own.
        if (given.value instanceof String text && ListedReference.find(text) != null) {
            return;
        }
        Object value = !isJson && given.value instanceof String cell ? JsonOption.parseOrNull(cell) : given.value;
        if (!(value instanceof Map<?, ?> object)) {
            throw new IllegalArgumentException(
                    isJson ? "must be an object" : "must be a JSON object such as {\"key\":\"value\"}");
        }

        // Pinata nests the name and the metadata in an object of that name.
        if (cidKey.equals("ipfs_pin_hash")) {
            if (object.get("name") instanceof String name) {
                options.name(name);
            }
            object = object.get("keyvalues") instanceof Map<?, ?> pairs ? pairs : Map.of();
        }
        boolean isStrict = isWholeLine && given.rank == 0;
        Map<String, String> metadata = new TreeMap<>();
        object.forEach((key, item) -> {
            if (!isStrict && (item instanceof Map || item instanceof List)) {
                dropsMetadata = true;
            } else if (item != null) {
                metadata.put(key.toString(), isStrict ? string(item) : scalar(item));
            }
        });
        options.metadata(metadata);
    }

    private static String string(Object value) {
        if (value instanceof String text) {
            return text;
        }
        throw new IllegalArgumentException("must be a string");
    }

    private static String scalar(Object value) {
        return value instanceof Number || value instanceof Boolean ? value.toString() : string(value);
    }

    /** A CID that is written as a string or as a DAG-JSON link. */
    private static String link(Object value) {
        return value instanceof Map<?, ?> link && link.get("/") instanceof String text ? text : string(value);
    }

    private int integer(Object value) {
        if (value instanceof Long number && number == number.intValue()) {
            return number.intValue();
        }
        // Spreadsheets format whole numbers with decimals, and word processors use a minus sign.
        if (!isJson && string(value).strip().matches("[-+\u2212]?[0-9]{1,9}([.,]0{1,2})?")) {
            return Integer.parseInt(string(value).strip().replace('\u2212', '-').replaceFirst("[.,].*", ""));
        }
        throw new IllegalArgumentException(
                "must be an integer" + (isJson ? "" : ", not " + ContentReferences.quote(string(value))));
    }

    private static long unsigned(Object value) {
        try {
            return Long.parseUnsignedLong(value.toString());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("must be an integer from 0 to " + Long.toUnsignedString(-1), e);
        }
    }

    private <T> List<T> list(Object value, Function<String, T> parse) {
        Object items = isJson ? value : List.of(string(value).split("[\\s,]+", -1));
        if (!(items instanceof List<?> all)) {
            throw new IllegalArgumentException("must be a list");
        }
        // Go writes a peer ID that it could not decode as an empty string.
        return all.stream()
                .filter(Objects::nonNull)
                .map(ListRecord::string)
                .filter(text -> !text.isEmpty())
                .map(parse)
                .toList();
    }

    /** An expired pin is removed, so a time without a zone or in a local notation is refused rather than guessed. */
    private static @Nullable Instant time(String text) {
        if (text.isEmpty() || text.startsWith(GO_ZERO_TIME) || text.equalsIgnoreCase("never")) {
            return null;
        }
        return ExpiryTime.parse(text);
    }

    private static Duration duration(String text) {
        Duration duration;
        try {
            duration = GoDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "not a duration with units such as 1h30m or 10s: " + ContentReferences.quote(text), e);
        }
        if (duration.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException(text + " is less than a second");
        }
        return duration;
    }
}
