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
package org.pinion.itests.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;

/**
 * The rows of a stopped peer's store, and the bytes of their keys and values before compression.
 *
 * @param groups by space, and in {@link Space#META} by the start of their keys
 */
record StoreCensus(Map<String, Size> groups) {
    static final String RECORDS = "META records/";
    static final String RECORD_LOG = "META consensus/crdt/records/";

    private static final String PIN_CHANGES = "INDEX changed pins";

    /** These overwrite or drop their oldest rows at a fixed size, which an empty peer has not reached. */
    private static final List<String> RINGS = List.of("META consensus/journal/", PIN_CHANGES);

    private static final Pattern GROUP =
            Pattern.compile("consensus/crdt/[a-z]+/|(consensus/|access/|maintenance/)?[a-z-]+/");
    private static final int LONGEST_GROUP = 40;

    /** A number of rows, and their bytes. */
    record Size(long rows, long bytes) {
        static final Size ZERO = new Size(0, 0);

        Size plus(Size other) {
            return new Size(rows + other.rows, bytes + other.bytes);
        }
    }

    static StoreCensus of(TestPeer peer) throws IOException {
        Map<String, Size> groups = new TreeMap<>();
        try (OpenDatastore store = PeerStore.openStore(peer)) {
            for (Space space : Space.values()) {
                store.scan(space, new byte[0], null)
                        .forEach(row -> groups.merge(
                                groupOf(space, row.key()),
                                new Size(1, row.key().length + row.value().length),
                                Size::plus));
            }
        }
        return new StoreCensus(groups);
    }

    private static String groupOf(Space space, byte[] key) {
        if (space != Space.META) {
            return space == Space.INDEX && key[0] == 'l' ? PIN_CHANGES : space.name();
        }
        Matcher group =
                GROUP.matcher(new String(key, 0, Math.min(key.length, LONGEST_GROUP), StandardCharsets.ISO_8859_1));
        return "META " + (group.lookingAt() ? group.group() : "other");
    }

    Size of(String group) {
        return groups.getOrDefault(group, Size.ZERO);
    }

    Size rings() {
        return sum(RINGS::contains);
    }

    Size withoutRings() {
        return sum(group -> !RINGS.contains(group));
    }

    private Size sum(Predicate<String> chosen) {
        return groups.keySet().stream().filter(chosen).map(this::of).reduce(Size.ZERO, Size::plus);
    }

    /** The lines of a table of the groups that differ from those of an earlier census. */
    List<String> changesSince(StoreCensus earlier) {
        List<String> lines = new ArrayList<>(
                List.of("| rows | before | after | bytes before | bytes after |", "|---|---|---|---|---|"));
        Set<String> names = new TreeSet<>(groups.keySet());
        names.addAll(earlier.groups.keySet());
        names.stream()
                .filter(name -> of(name).rows != earlier.of(name).rows)
                .forEach(name -> lines.add(String.format(
                        Locale.ROOT,
                        "| %s%s | %,d | %,d | %,d | %,d |",
                        name,
                        RINGS.contains(name) ? " (a ring)" : "",
                        earlier.of(name).rows,
                        of(name).rows,
                        earlier.of(name).bytes,
                        of(name).bytes)));
        return lines;
    }
}
