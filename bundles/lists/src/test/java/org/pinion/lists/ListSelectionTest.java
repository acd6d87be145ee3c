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
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListSelectionTest {
    /** Apostrophes stand for quotation marks, and the items lack their lines. */
    private static List<String> read(String list, ListSelection selection) throws IOException {
        return TestLists.items(TestLists.expand(list.replace('\'', '"')).getBytes(UTF_8), selection).stream()
                .map(item -> TestLists.describe(item).replaceFirst("[0-9]+ ", ""))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "token,uri,metadata\n1,$A,$B",
                "[{'id':1,'uri':'ipfs://$A','metadata':'ipfs://$B'}]",
                "[{'metadata':'$B','cid':'$A'}]"
            })
    void aSecondFieldIsLeftOutUntilItIsChosen(String list) throws IOException {
        assertThat(read(list, DEFAULT)).containsExactly("$A", "? $B metadata");
        assertThat(read(list, ALL)).containsExactly("$A", "$B");
        assertThat(read(list, fields("metadata"))).containsExactly("not_chosen", "$B");
        assertThat(read(list, fields("meta")))
                .hasSize(3)
                .last()
                .asString()
                .startsWith("! no CID is in the field \"meta\"");
    }

    @Test
    void aBadValueInAMapOrAChosenColumnFails() throws IOException {
        assertThat(read("cid,image\n$A,oops", fields("image")).get(1)).startsWith("! not a CID");
        assertThat(read("{'a':'$A','b':'$Bx'}", DEFAULT))
                .hasSize(2)
                .last()
                .asString()
                .contains("not a CID");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "added $A logo.png\nadded $B a, 2.pdf",
                " 5 B / ? [----=---]\r\u001b[2K\radded $A logo.png\nadded $B a, 2.pdf\n 9 B / 9 B [====] 100.00%",
                "$A\tpinned\tlogo.png\n$B\tqueued\ta, 2.pdf",
                "logo.png: $A\na, 2.pdf: ipfs://$B",
                "{'logo.png':'$A','a, 2.pdf':'$B'}"
            })
    void commandOutputAndMapsGiveNames(String list) throws IOException {
        assertThat(read(list, DEFAULT)).containsExactly("$A logo.png", "$B a, 2.pdf");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{'keep':['$A'],'old':['$B']}", "{'keep':[{'cid':'$A'}],'old':[{'cid':'$B'}]}", "keep,old\n$A,$B"
            })
    void unknownColumnsAndKeysAreLeftOutUntilTheyAreChosen(String list) throws IOException {
        assertThat(read(list, DEFAULT)).isEqualTo(read(list, UNPIN));
        assertThat(read(list, ALL)).containsExactly("$A", "$B");
        assertThat(read(list, UNPIN)).hasSize(2).allMatch(item -> item.startsWith("? "));
        assertThat(read(list, fields("old"))).containsExactly("not_chosen", "$B");
    }

    @Test
    void aChoiceDoesNotReachOtherFieldsOfARecord() throws IOException {
        String list = "{'rows':[{'files':[{'cid':'$B'}],'cid':'$A'}]}";
        assertThat(read(list, UNPIN)).containsExactly("$A", "? $B rows.files.cid");
        for (String field : List.of("rows", "rows.cid", "*.cid")) {
            assertThat(read(list, fields(field))).containsExactly("$A", "not_chosen");
        }
        assertThat(read("{'a':'$A','a.png':'$B'}", fields("a"))).containsExactly("$A a", "not_chosen");
    }

    @Test
    void aSecondArrayIsLeftOut() throws IOException {
        assertThat(read("{'pins':['$A'],'archive':['$B']}", DEFAULT)).containsExactly("$A", "? $B archive");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'logo':'$A'}", "logo: $A", "logo,$A", "$A,", "[{'hash':'0123','url':'$A'}]"})
    void aCidThatNothingLabelsIsPinnedButNotUnpinned(String list) throws IOException {
        assertThat(read(list, DEFAULT)).singleElement().asString().startsWith("$A");
        assertThat(read(list, UNPIN)).singleElement().asString().startsWith("? $A");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'id':1,'image':'$A'}",
                "[{'image':'$A'}]",
                "{'root':'$A','files':['$B']}",
                "{'files':['$B'],'root':'$A'}",
                "name,image\nfox,$A"
            })
    void aRecordWithoutACertainCidIsLeftOut(String list) throws IOException {
        assertThat(read(list, DEFAULT)).isNotEmpty().allMatch(item -> item.startsWith("? "));
    }

    @Test
    void aMapCanBeLongerThanALine() throws IOException {
        assertThat(read("{" + "'a':'$A',".repeat(3000) + "'b':'$B'}", DEFAULT))
                .hasSize(3001)
                .containsOnly("$A a", "$B b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[{'replication_factor_min':1,'user_allocations':['$B'],'metadata':{'was':'$C'},'pin_update':{'/':'$C'},'origins':['/ip4/192.0.2.1/tcp/1/ipfs/$B'],'allocations':['$B'],'cid':'$A'}]",
                "{\n'cid':'$A','metadata':{'path-of':'$C'},'peer_map':{'$B':{'ipfs':'$B'}}}",
                "{'count':1,'results':[{'requestid':'$C','pin':{'cid':'$A'},'delegates':['/p2p/$B']}]}",
                "cid,replication_min,allocations,metadata\n$A,1,$B $B,'{''was'':''$C''}'",
                "cid,url\n$A,https://gateway.example/ipfs/$A/index.html"
            })
    void peerIdsDescriptionsAndRepetitionsAreNoFurtherItems(String list) throws IOException {
        for (ListSelection selection : List.of(DEFAULT, UNPIN, ALL)) {
            assertThat(read(list, selection)).containsExactly("$A");
        }
    }

    @Test
    void aPageSaysHowMuchOfTheExportItHas() throws IOException {
        String page =
                "{'count':2400,'rows':[{'ipfs_pin_hash':'$A','date_unpinned':null},{'ipfs_pin_hash':'$B','date_unpinned':'2024-03-01T09:00:00Z'}]}";
        assertThat(read(page, DEFAULT))
                .containsExactly("$A", "unpinned", "! the list has 2 of the 2,400 items of an export");
        assertThat(read(page, new ListSelection(List.of(), false, true, false))).containsExactly("$A", "unpinned");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'count':2,'results':['$A']} {'count':1,'results':['$B']}",
                "{'data':{'files':['$A'],'next_page_token':'x'}} {'data':{'files':[],'next_page_token':''}}",
                "{'fileList':[{'cid':'$A'}],'meta':{'totalPages':2}} {'fileList':[{'cid':'$B'}],'meta':{'totalPages':2}}",
                "{'items':['$A'],'has_more':true,'cursor':'a'} {'items':['$B'],'has_more':false,'cursor':'b'}"
            })
    void onlyAllPagesTogetherAreComplete(String pages) throws IOException {
        String first = pages.substring(0, pages.indexOf(' '));
        assertThat(read(first, DEFAULT)).last().asString().contains("of an export");
        assertThat(read(first + "\n" + first, DEFAULT)).last().asString().contains("of an export");
        assertThat(read(pages, DEFAULT)).noneMatch(item -> item.startsWith("!"));
    }
}
