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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.lists.TestLists.ALL;
import static org.pinion.lists.TestLists.DEFAULT;
import static org.pinion.lists.TestLists.UNPIN;
import static org.pinion.lists.TestLists.fields;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** For seeded lists of every format, the CIDs that are used and those that are reported are exactly those that were written. */
@Tag("slow")
class GeneratedListsTest {
    private static final int SEEDS = 50;
    /** So many rows are more than the reader holds back. */
    private static final int LONG_LIST_ROWS = 1500;

    enum Format {
        TEXT,
        PIN_LS,
        ADD_OUTPUT,
        CSV,
        CSV_WITHOUT_HEADINGS,
        JSON_LINES,
        JSON_ARRAY,
        PAGE,
        MAP_BY_NAME,
        MAP_BY_CID,
        NESTED_JSON
    }

    @ParameterizedTest
    @EnumSource
    void everyCidIsUsedOrReported(Format format) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Generator generator = new Generator(seed);
            String list = generator.list(format);
            byte[] bytes = list.replace("\n", generator.any("\n", "\r\n", "\r"))
                    .getBytes(Charset.forName(generator.any("UTF-8", "UTF-16")));
            String context = "seed " + seed + ":\n" + list.substring(0, Math.min(list.length(), 2000));
            for (ListSelection selection : List.of(DEFAULT, UNPIN, ALL)) {
                List<String> used = new ArrayList<>();
                List<String> reported = new ArrayList<>();
                boolean isIncomplete = false;
                for (ListItem item : TestLists.items(bytes, selection)) {
                    if (item instanceof ListItem.Entry entry) {
                        used.add(entry.path().rootText());
                    } else if (item instanceof ListItem.LeftOut leftOut) {
                        reported.add(leftOut.path().rootText());
                        if (seed % 10 == 1 && reported.size() == 1) {
                            assertThat(TestLists.items(bytes, fields(leftOut.field())))
                                    .as(context)
                                    .anyMatch(chosen -> chosen instanceof ListItem.Entry entry
                                            && entry.path()
                                                    .root()
                                                    .equals(leftOut.path().root()));
                        }
                    }
                    isIncomplete |= item instanceof ListItem.Incomplete;
                }
                assertThat(Stream.concat(used.stream(), reported.stream())
                                .sorted()
                                .toList())
                        .as(context)
                        .isEqualTo(generator.written.stream().sorted().toList());
                assertThat(isIncomplete).as(context).isEqualTo(generator.missingRows > 0);
                if (selection.allFields()) {
                    assertThat(reported).as(context).isEmpty();
                } else if (selection.cautious()) {
                    assertThat(used).as(context).noneMatch(generator.incidental::contains);
                }
            }
        }
    }

    private static final class Generator {
        final List<String> written = new ArrayList<>();
        /** The CIDs that an unpin must not touch unless they are chosen. */
        final Set<String> incidental = new HashSet<>();

        int missingRows;
        private final Random random;
        private final int rows;

        Generator(int seed) {
            random = new Random(seed * 7919L);
            rows = seed == 0 ? LONG_LIST_ROWS : 1 + random.nextInt(5);
        }

        String list(Format format) {
            return switch (format) {
                case TEXT ->
                    cid() + "\n"
                            + rows(
                                    "\n",
                                    () -> random.nextInt(4) == 0
                                            ? "logo: " + reference()
                                            : reference() + maybe(() -> any(" ", ", ", "\t") + incidental(this::cell)));
                case PIN_LS ->
                    rows(
                            "\n",
                            () -> cid()
                                    + any(
                                            " recursive a,b",
                                            " direct",
                                            "\tqueued\tdocs",
                                            " | a | PIN | Repl. Factor: 1--1 | Allocations: [" + TestLists.B + "]"));
                case ADD_OUTPUT -> rows("\n", () -> "added " + cid() + any("", " a.txt", " b, c; d/e.txt"));
                case CSV ->
                    (maybe(() -> "Files of 3 May\n")
                                    + any("cid#cid", "IPFS Hash#url", "image#size", "image#video") + "#notes\n"
                                    + table())
                            .replace("#", any(",", ";", "\t"));
                case CSV_WITHOUT_HEADINGS -> table().replace("#", any(",", ";", "\t"));
                case JSON_LINES -> rows("\n", this::record);
                case JSON_ARRAY -> "[" + rows(any(",", ",\n"), this::record) + "]";
                case PAGE -> {
                    missingRows = random.nextInt(3);
                    yield object(
                            "\"count\":" + (rows + missingRows),
                            quoted(any("rows", "results", "tokens")) + ":[" + rows(",", this::record) + "]");
                }
                case MAP_BY_NAME ->
                    "{\n" + rows(",\n", () -> quoted("file " + written.size()) + ":" + incidental(this::record)) + "}";
                case MAP_BY_CID ->
                    "{\"Keys\":{"
                            + rows(",", () -> quoted(cid()) + ":" + object("\"more\":" + incidental(() -> tree(1))))
                            + "}}";
                case NESTED_JSON -> "{\n" + rows(",\n", () -> member(3)) + "\n}";
            };
        }

        private String table() {
            return rows("\n", () -> reference() + incidental(() -> "#" + quoted(cell()) + "#" + maybe(this::cell)));
        }

        private String record() {
            return random.nextInt(4) == 0
                    ? quoted(reference())
                    : object(
                            quoted(any("cid", "ipfs_pin_hash", "uri")) + ":" + quoted(reference()),
                            "\"allocations\":[" + quoted(TestLists.B) + "]",
                            "\"more\":" + incidental(() -> tree(2)));
        }

        private String member(int depth) {
            return quoted(any("cid", "url", "root", "files", "data", "pin", "image", "a.png", "7")) + ":" + tree(depth);
        }

        private String tree(int depth) {
            return switch (random.nextInt(depth == 0 ? 3 : 6)) {
                case 0 -> quoted(cell());
                case 1 -> any("null", "7", "[]", "{}");
                case 2 -> "{\"/\":" + quoted(cid()) + "}";
                case 3 -> "[" + tree(depth - 1) + "," + tree(depth - 1) + "]";
                default -> object(member(depth - 1), member(depth - 1));
            };
        }

        private String cell() {
            return random.nextInt(4) == 0
                    ? any("photos", "https://example.org/a.png", "0123456789abcdef".repeat(4))
                    : reference();
        }

        private String reference() {
            return any("@", "@", "ipfs://@", "/ipfs/@/1.json", "https://gateway.example/ipfs/@?filename=a")
                    .replace("@", cid());
        }

        private String cid() {
            Multihash hash = Multihash.sha256(Long.toString(random.nextLong()).getBytes(UTF_8));
            String cid = (random.nextBoolean() ? Cid.v0(hash) : Cid.v1(Cid.RAW, hash)).toString();
            written.add(cid);
            return cid;
        }

        private String incidental(Supplier<String> part) {
            int before = written.size();
            String text = part.get();
            incidental.addAll(written.subList(before, written.size()));
            return text;
        }

        private String object(String... members) {
            List<String> shuffled = new ArrayList<>(List.of(members));
            Collections.shuffle(shuffled, random);
            return "{" + String.join(",", shuffled) + "}";
        }

        private String rows(String separator, Supplier<String> row) {
            return Stream.generate(row).limit(rows).collect(Collectors.joining(separator));
        }

        private String maybe(Supplier<String> part) {
            return random.nextBoolean() ? part.get() : "";
        }

        String any(String... choices) {
            return choices[random.nextInt(choices.length)];
        }

        private static String quoted(String text) {
            return '"' + text + '"';
        }
    }
}
