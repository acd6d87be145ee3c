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
package org.pinion.spi.owner;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;

/**
 * What a pin's metadata says of its owners; no other class reads or writes those keys. Records and the pin set are not written atomically,
 * so the pin itself says whose records a peer must have seen before it weakens or removes it. A pin of the operator alone has no marks.
 *
 * @param listed the other owners that the pin was written for, at most {@link #MAX_LISTED} of each kind
 * @param operators the pin as the operator alone would have it; null if the operator is no owner
 * @param restored whether it comes from a backup, and the owners that have ended since are still to be brought back
 * @spec bundles/cluster/pin-owners.md "Format"
 */
public record OwnerMarks(List<OwnerId> listed, @Nullable Pin operators, boolean restored) {
    /** A pin lists the owners with the highest IDs. */
    public static final int MAX_LISTED = 32;

    /** The kind of users' requests, whose IDs are 16 hexadecimal digits. */
    public static final String REQUEST = "request";

    /** The kind of the objects of buckets. */
    public static final String OBJECT = "object";

    /** The kind of share links. A link only keeps content alive, so it never names a pin that has another owner, nor stands in an unpin's way. */
    public static final String LINK = "link";

    /** Stands for the versions of names in a pin that has no operator and lists no owner. */
    public static final OwnerId UNLISTED_VERSIONS = new OwnerId("name", "");

    private static final String OWNERS = "pinion.owners";
    private static final String OPERATOR = OWNERS + ".operator";
    private static final String NO_OPERATOR = "pinion.claimed";
    private static final String REQUESTS = "pinion.requests";
    private static final String BESIDE_REQUESTS = REQUESTS + ".operator";
    private static final String QUEUE = REQUESTS + ".queue";
    private static final String RESTORED = REQUESTS + ".restored";
    private static final String EXPORTED = OWNERS + ".exported";
    private static final Pattern MILLIS = Pattern.compile("\\d{1,15}");
    private static final Pattern REQUEST_ID = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern OWNER_ID = Pattern.compile("([^ :]++):([^ ]*+)");
    private static final Pattern TERMS = Pattern.compile("(-?\\d{1,9}),(-?\\d{1,9}),(\\d{1,12}),(\\d{1,9})");

    /** Sorts the owners, the highest IDs first. */
    public OwnerMarks {
        listed = listed.size() < 2
                ? List.copyOf(listed)
                : listed.stream()
                        .distinct()
                        .sorted(Comparator.comparing(OwnerId::toString).reversed())
                        .toList();
    }

    /** Whether a pin has marks. One without them is the operator's alone. */
    public static boolean isMarked(Pin pin) {
        for (String key : pin.options().metadata().keySet()) {
            if (isMark(key) && !key.equals(QUEUE)) {
                return true;
            }
        }
        return false;
    }

    /** Whether all owners of a pin but its {@linkplain #LINK links} are of one kind, which is not the operator. */
    public static boolean isOwnedOnlyBy(Pin pin, String kind) {
        if (!isMarked(pin)) {
            return false;
        }
        OwnerMarks marks = of(pin);
        return marks.operators == null
                && marks.listed.stream()
                        .allMatch(owner ->
                                owner.kind().equals(kind) || owner.kind().equals(LINK));
    }

    /** Whether a key of the metadata is one of the marks. */
    public static boolean isMark(String key) {
        return key.startsWith(REQUESTS) || key.startsWith(OWNERS) || key.equals(NO_OPERATOR);
    }

    /** The pin without marks. */
    public static Pin strip(Pin pin) {
        return isMarked(pin) ? edit(pin, metadata -> metadata.keySet().removeIf(OwnerMarks::isMark)) : pin;
    }

    /** The pin as {@link #restored}, if it has other owners than the operator. */
    public static Pin asRestored(Pin pin) {
        return isMarked(pin) ? edit(pin, metadata -> metadata.put(RESTORED, "true")) : pin;
    }

    /**
     * The pin for an export. One that lists an object gets the time, because that object stands for all equal ones that its bucket has then. A
     * {@link #restored} pin keeps the time of its backup.
     */
    public static Pin asExported(Pin pin, Instant time) {
        Map<String, String> marks = pin.options().metadata();
        return marks.getOrDefault(OWNERS, "").contains(OBJECT + ":") && !marks.containsKey(RESTORED)
                ? edit(pin, metadata -> metadata.put(EXPORTED, Long.toString(time.toEpochMilli())))
                : pin;
    }

    /** The time that {@link #asExported} has given to a pin, or null. */
    public static @Nullable Instant exportedAt(Pin pin) {
        String millis = pin.options().metadata().get(EXPORTED);
        return millis != null && MILLIS.matcher(millis).matches() ? Instant.ofEpochMilli(Long.parseLong(millis)) : null;
    }

    /** Undoes {@link #asExported}. */
    public static Pin withoutExportTime(Pin pin) {
        Map<String, String> marks = pin.options().metadata();
        return marks.containsKey(EXPORTED) && !marks.containsKey(RESTORED)
                ? edit(pin, metadata -> metadata.remove(EXPORTED))
                : pin;
    }

    /** The same for the pins that share a turn in a tracker's queue; empty for those that no user has requested. */
    public static String queueOf(Pin pin) {
        return pin.options().metadata().getOrDefault(QUEUE, "");
    }

    /** The queue of an owner's pins. It is a hash, because followers read the pin set too. */
    public static String queueOf(PinOwner owner) {
        return Long.toHexString(UUID.nameUUIDFromBytes(owner.label().getBytes(StandardCharsets.UTF_8))
                .getLeastSignificantBits());
    }

    /** The pin in a queue. */
    public static Pin inQueue(Pin pin, String queue) {
        return edit(pin, metadata -> metadata.put(QUEUE, queue));
    }

    private static Pin edit(Pin pin, Consumer<Map<String, String>> change) {
        Map<String, String> metadata = new TreeMap<>(pin.options().metadata());
        change.accept(metadata);
        return pin.withOptions(pin.options().toBuilder().metadata(metadata).build());
    }

    /** Reads the marks of a pin. If they name no owner, the pin is the operator's. */
    public static OwnerMarks of(Pin pin) {
        if (!isMarked(pin)) {
            return new OwnerMarks(List.of(), pin, false);
        }
        Map<String, String> metadata = pin.options().metadata();
        List<OwnerId> listed = new ArrayList<>();
        for (String word : metadata.getOrDefault(OWNERS, "").split(" ", -1)) {
            Matcher id = OWNER_ID.matcher(word);
            if (id.matches() && !id.group(1).equals(REQUEST)) {
                listed.add(new OwnerId(id.group(1), id.group(2)));
            }
        }
        if (listed.isEmpty() && metadata.containsKey(NO_OPERATOR)) {
            listed.add(UNLISTED_VERSIONS);
        }
        boolean requested = listed.addAll(REQUEST_ID
                .matcher(metadata.getOrDefault(REQUESTS, ""))
                .results()
                .map(id -> new OwnerId(REQUEST, id.group()))
                .toList());
        boolean hasOperator =
                !metadata.containsKey(NO_OPERATOR) && (!requested || metadata.containsKey(BESIDE_REQUESTS));
        return new OwnerMarks(listed, hasOperator ? readOperators(pin) : null, metadata.containsKey(RESTORED));
    }

    /** A peer that knows nothing of the operator's key can change the terms and keep the key, which is then outdated. */
    private static Pin readOperators(Pin pin) {
        Map<String, String> metadata = pin.options().metadata();
        Pin beside = withTerms(strip(pin), metadata.getOrDefault(BESIDE_REQUESTS, ""));
        String[] fields = metadata.getOrDefault(OPERATOR, "").split(" ", -1);
        if (fields.length < 3 || !fields[0].equals(text(PinTerms.of(beside.options())))) {
            return beside;
        }
        try {
            int depth = Integer.parseInt(fields[2]);
            PinOptions options = withTerms(beside, fields[1]).options().toBuilder()
                    .mode(PinMode.ofDepth(depth))
                    .build();
            return new Pin(
                    pin.cid(),
                    pin.type(),
                    Stream.of(fields).skip(3).map(PeerId::parse).toList(),
                    depth,
                    pin.reference(),
                    pin.timestamp(),
                    options);
        } catch (IllegalArgumentException unreadable) {
            return beside;
        }
    }

    private static Pin withTerms(Pin pin, String text) {
        Matcher terms = TERMS.matcher(text);
        if (!terms.matches()) {
            return pin;
        }
        long end = Long.parseLong(terms.group(3));
        return pin.withOptions(pin.options().toBuilder()
                .replication(Integer.parseInt(terms.group(1)), Integer.parseInt(terms.group(2)))
                .expireAt(end == 0 ? null : Instant.ofEpochSecond(end))
                .origins(pin.options().origins().stream()
                        .limit(Integer.parseInt(terms.group(4)))
                        .toList())
                .build());
    }

    private static String text(PinTerms terms) {
        Instant end = terms.end();
        return terms.min() + "," + terms.max() + "," + (end == null ? 0 : end.getEpochSecond());
    }

    /**
     * Marks a pin that has other owners than the operator.
     *
     * @param terms the combined terms of the operator and of the owners that a predicate selects
     * @param queue the queue of a listed owner
     */
    public Pin applyTo(Pin pin, Function<Predicate<OwnerId>, PinTerms> terms, Function<OwnerId, String> queue) {
        Predicate<OwnerId> isRequest = owner -> owner.kind().equals(REQUEST);
        List<String> requests = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (OwnerId owner : listed) {
            if (isRequest.test(owner)) {
                requests.add(owner.id());
            } else {
                others.add(owner.toString());
            }
        }
        Pin own = operators;
        String beside = own == null && others.isEmpty() ? "" : text(terms.apply(isRequest.negate()));
        String origins = ","
                + (own == null ? 0 : own.options().origins().stream().distinct().count());
        Map<String, String> marks =
                new TreeMap<>(Map.of(OWNERS, String.join(" ", others), RESTORED, restored ? "true" : ""));
        if (own != null) {
            marks.put(
                    OPERATOR,
                    beside + " " + text(PinTerms.of(own.options())) + origins + " " + own.maxDepth()
                            + own.allocations().stream().map(peer -> " " + peer).collect(Collectors.joining()));
        } else if (!others.isEmpty()) {
            marks.put(NO_OPERATOR, UNLISTED_VERSIONS.kind());
        }
        if (!requests.isEmpty()) {
            marks.put(REQUESTS, String.join(",", requests));
            marks.put(QUEUE, queue.apply(new OwnerId(REQUEST, requests.get(0))));
            marks.put(BESIDE_REQUESTS, beside.isEmpty() ? "" : beside + origins);
        }
        marks.values().removeIf(String::isEmpty);
        return edit(strip(pin), metadata -> metadata.putAll(marks));
    }
}
