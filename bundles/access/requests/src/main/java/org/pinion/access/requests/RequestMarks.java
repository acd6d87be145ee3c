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
package org.pinion.access.requests;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.RequestedPins;
import org.pinion.spi.placement.PlacementRules;

/**
 * The metadata that ties a pin to its requests. It is in the pin because records and the pin set are not written atomically: a
 * peer can tell from the pin alone which requests it has to know before it weakens or removes it. Pure.
 *
 * <pre>
 * pinion.requests           the versions of the newest requests, in hexadecimal, separated by commas
 * pinion.requests.operator  min,max,expiry,number of origins: the operator's own terms, if an operator has pinned it too
 * pinion.requests.queue     a hash of the newest request's user
 * pinion.requests.restored  present from a restore until the requests that ended with the pin are back
 * </pre>
 */
final class RequestMarks {
    /** The most versions that a pin lists. */
    static final int MAX_LISTED = 32;

    private static final int MAX_ORIGINS = 40;
    private static final String VERSIONS = RequestedPins.METADATA_KEY;
    private static final String OPERATOR = RequestedPins.OPERATOR_KEY;
    private static final String RESTORED = VERSIONS + ".restored";
    private static final Pattern VERSION = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern TERMS = Pattern.compile("(-?\\d{1,9}),(-?\\d{1,9}),(\\d{1,12}),(\\d{1,9})");

    private RequestMarks() {}

    static boolean isMarked(Pin pin) {
        return pin.options().metadata().containsKey(VERSIONS);
    }

    /** The versions of the requests that a pin lists, newest first. */
    static List<Long> versions(Pin pin) {
        return VERSION.matcher(pin.options().metadata().getOrDefault(VERSIONS, ""))
                .results()
                .map(found -> HexFormat.fromHexDigitsToLong(found.group()))
                .toList();
    }

    /** Whether a pin was written for a request, among others. */
    static Predicate<Request> covers(Pin pin) {
        List<Long> versions = versions(pin);
        long unlistedBelow = versions.size() < MAX_LISTED ? 0 : versions.get(versions.size() - 1);
        return request -> request.version() < unlistedBelow || versions.contains(request.version());
    }

    static boolean isRestored(Pin pin) {
        return pin.options().metadata().containsKey(RESTORED);
    }

    static Pin asRestored(Pin pin) {
        Map<String, String> metadata = new TreeMap<>(pin.options().metadata());
        metadata.put(RESTORED, "true");
        return pin.withOptions(pin.options().toBuilder().metadata(metadata).build());
    }

    static Pin strip(Pin pin) {
        Map<String, String> metadata = new TreeMap<>(pin.options().metadata());
        metadata.keySet().removeIf(key -> key.startsWith(VERSIONS));
        return pin.withOptions(pin.options().toBuilder().metadata(metadata).build());
    }

    /** The pin as its operator made it; null if only requests hold it. Marks that cannot be read make it an operator's pin. */
    static @Nullable Pin operators(Pin pin) {
        String text = pin.options().metadata().get(OPERATOR);
        if (text == null && !versions(pin).isEmpty()) {
            return null;
        }
        Pin own = strip(pin);
        Matcher terms = TERMS.matcher(text == null ? "" : text);
        if (!terms.matches()) {
            return own;
        }
        long end = Long.parseLong(terms.group(3));
        List<Multiaddr> origins = own.options().origins();
        return own.withOptions(own.options().toBuilder()
                .replication(Integer.parseInt(terms.group(1)), Integer.parseInt(terms.group(2)))
                .expireAt(end == 0 ? null : Instant.ofEpochSecond(end))
                .origins(origins.subList(0, Math.min(origins.size(), Integer.parseInt(terms.group(4)))))
                .build());
    }

    /**
     * The pin that satisfies everybody, without allocations; null if nobody wants it. The result depends only on the arguments,
     * so peers that know the same agree.
     *
     * @param operators the operator's own pin, if there is one
     * @param requests those that hold the pin, oldest first
     * @param missing the versions that the stored pin lists and that have not arrived; its terms stand in for theirs
     */
    static @Nullable Pin combine(
            @Nullable Pin stored, @Nullable Pin operators, List<Request> requests, List<Long> missing) {
        Pin standIn = missing.isEmpty() ? null : stored;
        List<Pin> wishes = Stream.concat(
                        Stream.concat(Stream.ofNullable(operators), Stream.ofNullable(standIn)),
                        requests.stream().map(Request::pin))
                .toList();
        if (wishes.isEmpty()) {
            return null;
        }
        Pin first = wishes.get(0);
        Pin shape = stored == null ? first : stored;
        // Nothing turns a recursive pin into a direct one.
        boolean deepens = shape.type() == PinType.DATA && wishes.stream().anyMatch(pin -> pin.maxDepth() != 0);
        int depth = deepens && shape.maxDepth() == 0 ? PinMode.RECURSIVE.depth() : shape.maxDepth();
        PinOptions options = strongest(wishes, shape)
                .applyTo(first.options())
                .mode(PinMode.ofDepth(depth))
                .shardSize(shape.options().shardSize())
                .pinUpdate(shape.options().pinUpdate())
                .origins(wishes.stream()
                        .flatMap(pin -> pin.options().origins().stream())
                        .distinct()
                        .limit(Math.max(MAX_ORIGINS, first.options().origins().size()))
                        .toList())
                .metadata(metadata(first, operators, standIn, requests, missing))
                .build();
        return new Pin(shape.cid(), shape.type(), List.of(), depth, shape.reference(), shape.timestamp(), options);
    }

    private static Terms strongest(List<Pin> wishes, Pin shape) {
        List<Terms> all = wishes.stream().map(pin -> Terms.of(pin.options())).toList();
        Terms terms = all.stream().reduce(Terms::strongest).orElseThrow();
        if (shape.type() != PinType.DATA) {
            return terms.replicatedAs(Terms.of(shape.options())); // the shards have their holders
        }
        boolean hasRules = wishes.get(0).options().metadata().keySet().stream()
                .anyMatch(key -> key.startsWith(PlacementRules.METADATA_PREFIX));
        // A request for copies on every peer must not override the operator's placement rules.
        return hasRules && terms.min() < 0
                ? terms.replicatedAs(all.stream()
                        .filter(one -> one.min() >= 0)
                        .reduce(Terms::strongest)
                        .orElse(terms))
                : terms;
    }

    private static Map<String, String> metadata(
            Pin first, @Nullable Pin operators, @Nullable Pin standIn, List<Request> requests, List<Long> missing) {
        Map<String, String> metadata = new TreeMap<>(first.options().metadata());
        metadata.keySet().removeIf(key -> key.startsWith(VERSIONS));
        if (requests.isEmpty() && missing.isEmpty()) {
            return metadata;
        }
        List<Request> newestFirst = requests.stream()
                .sorted(Comparator.comparingLong(Request::version).reversed())
                .toList();
        metadata.put(
                VERSIONS,
                Stream.concat(missing.stream(), newestFirst.stream().map(Request::version))
                        .limit(MAX_LISTED)
                        .sorted(Comparator.reverseOrder())
                        .map(version -> HexFormat.of().toHexDigits(version.longValue()))
                        .collect(Collectors.joining(",")));
        metadata.put(
                RequestedPins.QUEUE_KEY,
                standIn == null
                        ? queue(newestFirst.get(0).user())
                        : standIn.options().metadata().getOrDefault(RequestedPins.QUEUE_KEY, "0"));
        if (operators != null) {
            Terms own = Terms.of(operators.options());
            Instant end = own.end();
            metadata.put(
                    OPERATOR,
                    own.min() + "," + own.max() + "," + (end == null ? 0 : end.getEpochSecond()) + ","
                            + operators.options().origins().stream().distinct().count());
        }
        return metadata;
    }

    /** Followers and peers of IPFS Cluster read the pin set too, so it does not name users. */
    static String queue(String user) {
        return Long.toHexString(
                UUID.nameUUIDFromBytes(user.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits());
    }

    /** Whether two pins of a CID differ at most in their holders and time. */
    static boolean isSame(Pin a, Pin b) {
        return a.maxDepth() == b.maxDepth() && a.options().equals(b.options());
    }
}
