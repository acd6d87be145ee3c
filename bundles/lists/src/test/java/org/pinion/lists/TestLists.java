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

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;

/** Reads lists for tests, in which {@code $A}, {@code $B} and {@code $C} stand for CIDs. */
final class TestLists {
    static final String A = "bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi";
    static final String B = "QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N";
    static final String C = "bafkqaaa";
    static final InstantSource CLOCK = InstantSource.fixed(Instant.parse("2030-01-01T00:00:00Z"));

    static final ListSelection DEFAULT = new ListSelection(List.of(), false, false, false);
    static final ListSelection ALL = new ListSelection(List.of(), true, false, false);
    static final ListSelection UNPIN = new ListSelection(List.of(), false, false, true);

    private TestLists() {}

    static ListSelection fields(String... names) {
        return new ListSelection(List.of(names), false, false, true);
    }

    static List<ListItem> items(byte[] list, ListSelection selection) throws IOException {
        List<ListItem> items = new ArrayList<>();
        PinListReader.read(new ByteArrayInputStream(list), StandardCharsets.UTF_8, selection, CLOCK, items::add);
        return items;
    }

    static String expand(String list) {
        return list.replace("$A", A).replace("$B", B).replace("$C", C);
    }

    static List<ListItem> items(byte[] list) throws IOException {
        return items(list, DEFAULT);
    }

    static List<ListItem> items(String list) throws IOException {
        return items(expand(list).getBytes(StandardCharsets.UTF_8));
    }

    static ListItem.Entry entry(String list) throws IOException {
        return (ListItem.Entry) items(list).get(0);
    }

    /** Each item as {@code LINE CID [direct] [NAME]}, {@code LINE skipped_as}, {@code LINE ? CID FIELD} if it is left out, or {@code LINE ! REASON}. */
    static List<String> read(String list) throws IOException {
        return items(list).stream().map(TestLists::describe).toList();
    }

    static String describe(ListItem item) {
        String text = "";
        if (item instanceof ListItem.Entry entry) {
            PinOptions options = entry.options();
            text = entry.path().toString().replace("/ipfs/", "")
                    + (options.mode() == PinMode.DIRECT ? " direct" : "")
                    + (options.name().isEmpty() ? "" : " " + options.name());
        } else if (item instanceof ListItem.Invalid invalid) {
            text = "! " + invalid.reason();
        } else if (item instanceof ListItem.Skipped skipped) {
            text = skipped.reason().name().toLowerCase(Locale.ROOT);
        } else if (item instanceof ListItem.LeftOut leftOut) {
            text = "? " + leftOut.path().rootText() + " " + leftOut.field();
        } else if (item instanceof ListItem.Incomplete incomplete) {
            text = "! " + incomplete.evidence();
        }
        return item.line() + " " + text.replace(A, "$A").replace(B, "$B").replace(C, "$C");
    }
}
