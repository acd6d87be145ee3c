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

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.lists.TestLists.entry;
import static org.pinion.lists.TestLists.read;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;

class CsvListTest {
    @ParameterizedTest
    @ValueSource(strings = {",", ";", "\t", "|", " ; ", ", "})
    void anySeparatorIsFoundBelowATitle(String separator) throws IOException {
        String table = "Export of 3 May\n\nName#IPFS Hash#Size\nphotos#$A#1 MB\n##\n\"a;,\"\"b\"\"\"#$B#2 kB\n";
        assertThat(read(table.replace("#", separator))).containsExactly("4 $A photos", "6 $B a;,\"b\"");
    }

    @Test
    void aDeclaredSeparatorIsUsed() throws IOException {
        assertThat(read("sep=*\r\ncid*name\r\n$A*a,b")).containsExactly("3 $A a,b");
        assertThat(read("sep=;\n$A;a,b")).containsExactly("2 $A a,b");
    }

    @Test
    void onlyAHeadingSaysWhichColumnHasTheCids() throws IOException {
        assertThat(read("CIDs\nHash,Inhalt,Name\n0123abcd,ipfs://$A,a"))
                .hasSize(2)
                .endsWith("3 ? $A Inhalt");
        assertThat(read("CIDs\nInhalt,Name\nipfs://$A,a")).containsExactly("3 ? $A Inhalt");
        assertThat(read("URL,CID\nipfs://$B,$A")).containsExactly("2 $A", "2 ? $B URL");
        assertThat(read("CID\n\"$A\"\n$B")).containsExactly("2 $A", "3 $B");
    }

    @Test
    void withoutHeadingsASingleOtherCellIsTheName() throws IOException {
        assertThat(read("\"a, b\",$A\nc,$B")).containsExactly("1 $A a, b", "2 $B c");
        assertThat(read("$A,$B")).containsExactly("1 ? $A 1", "1 ? $B 2");
        assertThat(read("a,$Ax\nb,$B")).hasSize(2).first().asString().startsWith("1 ! not a CID");
    }

    @Test
    void badRowsAreReportedByTheirFirstLine() throws IOException {
        List<String> items = read(
                "cid,name,expires,replication\n$A,\"two\r\nlines\"\nTotal\n,x\n$B,a,01/02/2031\n$B,a,,two\n$B,a,,2,b\n$C,c,,\"2,0\"");
        assertThat(items).hasSize(7).startsWith("2 $A two\r\nlines").endsWith("9 $C c");
        assertThat(items.get(1)).startsWith("4 ! not a CID");
        assertThat(items.get(2)).isEqualTo("5 ! the row has no CID in column 1");
        assertThat(items.get(3)).startsWith("6 ! column expires invalid: not an RFC 3339 time: \"01/02/2031\"");
        assertThat(items.get(4)).isEqualTo("7 ! column replication invalid: must be an integer, not \"two\"");
        assertThat(items.get(5)).startsWith("8 ! the row has more cells than the 4 headings");
    }

    @Test
    void anOpenQuoteDoesNotSwallowRowsSilently() throws IOException {
        assertThat(read("cid,name\n$C,c\n$A,\"a\n$B,b"))
                .containsExactly(
                        "2 $C c", "3 ! a quotation mark is not closed, so the rows from here to line 4 were not read");
        assertThat(read("cid,name\n$C,c\n$A,\"a\n" + "$B,b\n".repeat(20_000)))
                .hasSize(2)
                .last()
                .asString()
                .startsWith("3 ! ")
                .endsWith("the rest of the list was not read");
    }

    @Test
    void ignoredColumnsAreNoted() throws IOException {
        byte[] list = TestLists.expand("cid,Bezeichnung\n$A,a").getBytes(StandardCharsets.UTF_8);
        assertThat(PinListReader.read(
                                new ByteArrayInputStream(list),
                                StandardCharsets.UTF_8,
                                TestLists.DEFAULT,
                                TestLists.CLOCK,
                                item -> {})
                        .notes())
                .containsExactly("ignored columns: \"Bezeichnung\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plain",
                "=1+1",
                "'=1",
                "''@a",
                " -1 ",
                "\tx",
                "'quoted'",
                "a\"b,\r\nc",
                "\u00fc\ud83d\ude00",
                "cid",
                ""
            })
    void anExportedPinIsReadBackExactly(String name) throws IOException {
        PinOptions options = PinOptions.builder()
                .name(name)
                .mode(PinMode.DIRECT)
                .replication(-1, -1)
                .expireAt(Instant.parse("2031-02-03T04:05:06.7Z"))
                .metadata(Map.of("name", name, "k\"", "v\n"))
                .origins(List.of(Multiaddr.parse("/ip4/192.0.2.1/tcp/1/p2p/" + TestLists.B)))
                .build();
        PinCsv csv = new PinCsv();
        String export = csv.headings() + csv.row(Pin.of(Cid.parse(TestLists.A), options));
        assertThat(entry(export).options()).isEqualTo(options);
        assertThat(read(export + export)).hasSize(2).noneMatch(item -> item.contains(" ! "));
        assertThat(export).doesNotContainPattern(",\"\\s*[-=+@\t]");
    }

    @Test
    void defaultsFillWhatARowDoesNotGive() throws IOException {
        PinOptions defaults = PinOptions.builder()
                .name("default")
                .replication(1, 3)
                .mode(PinMode.DIRECT)
                .metadata(Map.of("a", "1", "b", "1"))
                .build();
        assertThat(entry("cid,name,replication_min,metadata\n$A,,2,\"{\"\"b\"\":2}\"")
                        .withDefaults(defaults))
                .isEqualTo(defaults.toBuilder()
                        .replication(2, 3)
                        .metadata(Map.of("a", "1", "b", "2"))
                        .build());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Brown hare,,2,draft", "Brown hare,n/a,2,draft", "text,hash,copies,", "Brown hare,$Cx,2,pinned"})
    void aRowWithoutACidIsNotTakenForTheHeadings(String second) throws IOException {
        String list = "Animals,,,\nname,image_cid,replication,status\n" + second + "\nRed fox,$A,2,pinned";
        List<String> items =
                TestLists.items(TestLists.expand(list).getBytes(StandardCharsets.UTF_8), TestLists.fields("image_cid"))
                        .stream()
                        .map(TestLists::describe)
                        .toList();

        assertThat(items).hasSize(2).endsWith("4 $A Red fox").first().asString().startsWith("3 ! ");
    }

    @Test
    void aListWithoutHeadingsDoesNotGetThemFromItsFirstRow() throws IOException {
        assertThat(read("hare,\nfox,$A")).containsExactly("1 ! the row has no CID", "2 $A fox");
    }

    @Test
    void nothingIsUnpinnedFromAColumnThatALaterRowMakesUncertain() throws IOException {
        byte[] list = TestLists.expand("keep,drop\n$A,\n$B,$C").getBytes(StandardCharsets.UTF_8);

        assertThat(TestLists.items(list, TestLists.UNPIN)).hasSize(3).allMatch(ListItem.LeftOut.class::isInstance);
    }
}
