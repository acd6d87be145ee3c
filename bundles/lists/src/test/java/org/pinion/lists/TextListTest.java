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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.lists.TestLists.read;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextListTest {
    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void bareCidsKeepTheirLineNumbersWithAnyLineEnd(String end) throws IOException {
        assertThat(read(String.join(end, "", "# mine", " $A\u00a0", "", "\ufeff$B,", "$C")))
                .containsExactly("3 $A", "5 $B", "6 $C");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ipfs://$A",
                "IPFS://$A/",
                "ipfs://ipfs/$A",
                "/ipfs/$A",
                "https://gateway.example:8080/ipfs/$A?filename=a.txt",
                "gateway.example/ipfs/$A#top",
                "https://$A.ipfs.gateway.example/",
                "<https://gateway.example/ipfs/$A>",
                "'$A'"
            })
    void aUrlGivesItsCid(String url) throws IOException {
        assertThat(read(url)).containsExactly("1 $A");
    }

    @Test
    void aPathBelowTheCidIsKept() throws IOException {
        assertThat(read("ipfs://$A/1.json\nhttps://$A.ipfs.gateway.example/a%20b+c\nipns://example.org"))
                .containsExactly("1 $A/1.json", "2 $A/a b+c", "3 /ipns/example.org");
    }

    @Test
    void pinLsOfKuboGivesModesAndNames() throws IOException {
        assertThat(read("$A recursive holiday; photos, 2\n$B direct\n$C indirect through $A\n$C recursive $A"))
                .containsExactly("1 $A holiday; photos, 2", "2 $B direct", "3 indirect", "4 $C $A");
    }

    @Test
    void pinLsOfTheClusterGivesNamesAndReplication() throws IOException {
        String list = "$A | a | b | PIN-DIRECT | Repl. Factor: 2--3 | Allocations: [] | Direct\n"
                + "$B |  | PIN | Repl. Factor: -1 | Allocations: [everywhere] | Recursive";
        assertThat(read(list)).containsExactly("1 $A direct a | b", "2 $B");
        assertThat(TestLists.entry(list).options().replicationMin()).isEqualTo(2);
        assertThat(TestLists.entry(list).options().replicationMax()).isEqualTo(3);
    }

    @Test
    void badLinesAreReportedAndTheOthersRead() throws IOException {
        List<String> items = read("oops\n$A\n$B $C\n" + "x".repeat(200_000) + "\r\nhttps://example.org/a\n$C notes");
        assertThat(items).hasSize(7).contains("2 $A", "3 ? $B 1", "3 ? $C 2", "6 $C notes");
        assertThat(items.get(0)).startsWith("1 ! not a CID: \"oops\"");
        assertThat(items.get(4)).isEqualTo("4 ! line is longer than 65536 characters");
        assertThat(items.get(5)).startsWith("5 ! not a CID, an IPFS path or a gateway URL");
    }

    @Test
    void whatTerminalsAndChatsAddIsIgnored() throws IOException {
        assertThat(read("```\n\u001b[32m$A\u001b[0m recursive a\0\n```")).containsExactly("2 $A a");
        assertThat(read("```csv\nname,cid\na,$A\n```")).containsExactly("3 $A a");
    }

    @Test
    void anEmptyListHasNoItems() throws IOException {
        assertThat(read("")).isEmpty();
        assertThat(read("\ufeff\r\n \n")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,false", "UTF-8,true", "UTF-16LE,true", "UTF-16BE,true"})
    void theMarkSelectsTheEncodingEvenByteByByte(String charset, boolean hasMark) throws IOException {
        byte[] list = TestLists.expand((hasMark ? "\ufeff" : "") + "name;cid\r\nM\u00e4rz \u20ac;$A\r\n\u00e9;$B")
                .getBytes(Charset.forName(charset));
        InputStream trickle = new ByteArrayInputStream(list) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                return super.read(target, offset, 1);
            }
        };
        List<String> items = new ArrayList<>();
        List<String> notes = PinListReader.read(
                        trickle,
                        StandardCharsets.UTF_8,
                        TestLists.DEFAULT,
                        TestLists.CLOCK,
                        item -> items.add(TestLists.describe(item)))
                .notes();

        assertThat(items).containsExactly("2 $A M\u00e4rz \u20ac", "3 $B \u00e9");
        assertThat(notes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$A M\u00e4rz\n$B b",
                "$A/M\u00e4rz\n$B b",
                "Gr\u00f6\u00dfe;cid;name\n1;$A;M\u00e4rz\n\u00e4;$B;b",
                "[{\"cid\":\"$A\",\"meta\":{\"k\":\"M\u00e4rz\"}},\n{\"cid\":\"$B\",\"name\":\"b\"}]"
            })
    void aLineInAnotherEncodingFailsAndNamesTheOption(String list) throws IOException {
        assertThat(TestLists.items(TestLists.expand(list).getBytes(StandardCharsets.ISO_8859_1)))
                .map(TestLists::describe)
                .satisfiesExactly(
                        item -> assertThat(item).contains("not UTF-8", "--charset"),
                        item -> assertThat(item).endsWith(" $B b"));
    }

    @Test
    void linesAcrossTheBuffersAndBeyondTheLookAheadKeepTheirNumbers() throws IOException {
        assertThat(read("\r\n".repeat(100_000) + "$A\r\n".repeat(9000) + "$B"))
                .hasSize(9001)
                .endsWith("109001 $B");
        assertThat(read(("#" + "x".repeat(65_000) + "\n").repeat(3) + "$A " + "n".repeat(65_476)))
                .singleElement()
                .asString()
                .startsWith("4 $A n");
    }

    @Test
    void anotherEncodingCanBeNamed() throws IOException {
        Charset cyrillic = Charset.forName("windows-1251");
        List<String> items = new ArrayList<>();
        PinListReader.read(
                new ByteArrayInputStream(
                        TestLists.expand("$A \u0444\u043e\u0442\u043e").getBytes(cyrillic)),
                cyrillic,
                TestLists.DEFAULT,
                TestLists.CLOCK,
                item -> items.add(TestLists.describe(item)));
        assertThat(items).containsExactly("1 $A \u0444\u043e\u0442\u043e");
    }

    @Test
    void aBinaryFileIsRefusedAsAWhole() {
        byte[] random = new byte[5000];
        new Random(1).nextBytes(random);
        assertThatThrownBy(() -> TestLists.items(random)).hasMessageContaining("binary file");
        assertThatThrownBy(() -> TestLists.items(new byte[5000])).hasMessageContaining("binary file");
        assertThatThrownBy(() -> TestLists.items(TestLists.A.getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageContaining("--charset UTF-16LE");
        assertThatThrownBy(() -> TestLists.items("PK\3\4xl/workbook.xml"))
                .hasMessageContaining("save the sheet as CSV");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$A\n", "cid,name\n$A,a\n", "[\n{\"cid\":\"$A\"},\n"})
    void anItemIsPassedOnBeforeMoreIsReadAndAFailingStreamIsNotABadLine(String start) {
        InputStream broken = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("cut");
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return read();
            }
        };
        InputStream list = new SequenceInputStream(
                new ByteArrayInputStream(TestLists.expand(start).getBytes(StandardCharsets.UTF_8)), broken);
        List<ListItem> items = new ArrayList<>();
        assertThatThrownBy(() -> PinListReader.read(
                        list, StandardCharsets.UTF_8, TestLists.DEFAULT, TestLists.CLOCK, items::add))
                .isInstanceOf(IOException.class)
                .hasMessage("cut");
        assertThat(items).singleElement().isInstanceOf(ListItem.Entry.class);
    }
}
