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

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.buckets.api.Buckets;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.spi.access.Caller;

/**
 * The keys that begin with one of some prefixes. Immutable.
 *
 * @param prefixes in the order of their bytes; none begins with another
 */
record KeyScope(List<String> prefixes) {
    static final KeyScope ALL = new KeyScope(List.of(""));

    static KeyScope of(Stream<String> prefixes) {
        List<String> outermost = new ArrayList<>();
        prefixes.sorted(Utf8Order.INSTANCE).forEachOrdered(prefix -> {
            if (outermost.isEmpty() || !prefix.startsWith(outermost.get(outermost.size() - 1))) {
                outermost.add(prefix);
            }
        });
        return new KeyScope(List.copyOf(outermost));
    }

    /** The keys of a bucket that {@link Buckets#ONLY} leaves to a caller. */
    static KeyScope of(Caller caller, String bucket) {
        String only = caller.attributes().get(Buckets.ONLY);
        return only == null
                ? ALL
                : of(Stream.of(only.split(",", -1))
                        .map(entry -> entry.split("/", 2))
                        .filter(halves -> halves[0].equals(bucket))
                        .flatMap(halves -> decode(halves.length == 1 ? "" : halves[1])));
    }

    private static Stream<String> decode(String prefix) {
        try {
            return Stream.of(URLDecoder.decode(prefix, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException allowsNothing) {
            return Stream.empty();
        }
    }

    boolean isEmpty() {
        return prefixes.isEmpty();
    }

    boolean isAll() {
        return prefixes.contains("");
    }

    /** Whether it has a key, or all keys with a prefix. */
    boolean covers(String key) {
        return prefixes.stream().anyMatch(key::startsWith);
    }

    boolean covers(KeyScope other) {
        return other.prefixes.stream().allMatch(this::covers);
    }

    /** Those of its keys that begin with a prefix. */
    KeyScope below(String prefix) {
        return new KeyScope(
                covers(prefix)
                        ? List.of(prefix)
                        : prefixes.stream()
                                .filter(own -> own.startsWith(prefix))
                                .toList());
    }

    boolean overlaps(String prefix) {
        return !below(prefix).isEmpty();
    }

    /** For people: each prefix with an asterisk behind it. */
    String text() {
        return prefixes.stream().map(prefix -> prefix + "*").collect(Collectors.joining(", "));
    }
}
