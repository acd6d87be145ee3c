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

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonListTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'Keys':{'$A':{'Type':'recursive','Name':'a'},'$B':{'Type':'recursive','Name':''}}}",
                "[{'ipfs_pin_hash':'$A','metadata':{'name':'a','more':1}},{'ipfs_pin_hash':'$B','metadata':{'name':null}}]",
                "{'count':2,'results':[{'requestid':'1','pin':{'cid':'$A','name':'a'}},{'pin':{'cid':'$B'}}]}",
                "{'data':{'files':[{'cid':'$A','name':'a','type':'image/png'},'ipfs://$B',]}}",
                "[{'cid':{'/':'$A'},'name':'a','type':2},{'/':'$B'}]",
                "[{'Name':'a','Hash':'$A','Size':'7'},{'url':'https://example.org','IPFS Hash':'$B'}]"
            })
    void documentsAreReadCompactAndIndented(String document) throws IOException {
        String json = document.replace('\'', '"');
        assertThat(read(json)).containsExactly("1 $A a", "1 $B");
        assertThat(read(json.replaceAll("([\\[{,])", "$1\n  ")))
                .map(item -> item.replaceFirst("[0-9]+ ", ""))
                .containsExactly("$A a", "$B");
    }

    @Test
    void theStreamOfKuboSkipsIndirectPins() throws IOException {
        assertThat(read("{\"Cid\":\"$A\",\"Name\":\"a\",\"Type\":\"direct\"}\n{\"Cid\":\"$B\",\"Type\":\"indirect\"}"))
                .containsExactly("1 $A direct a", "2 indirect");
    }

    @Test
    void indentedPinsCanFollowEachOther() throws IOException {
        assertThat(read("\n{\n \"allocations\": [\n \"$B\"\n ],\n \"cid\": \"$A\"\n}\n{\n \"cid\": \"$C\"\n}\n"))
                .containsExactly("2 $A", "8 $C");
    }

    @Test
    void metadataOfPinningServicesIsKept() throws IOException {
        assertThat(entry("[{\"ipfs_pin_hash\":\"$A\",\"metadata\":{\"name\":\"a\",\"keyvalues\":{\"k\":7}}}]")
                        .options()
                        .metadata())
                .isEqualTo(Map.of("k", "7"));
        assertThat(entry("{\"pin\":{\"cid\":\"$A\",\"meta\":{\"k\":\"v\"}}}")
                        .options()
                        .metadata())
                .isEqualTo(Map.of("k", "v"));
    }

    @Test
    void onlyALineOfTheRestApiDescribesAPinCompletely() throws IOException {
        assertThat(entry("\"$A\"").isPinJson()).isTrue();
        assertThat(entry("{\"files\":[\"$B\"],\"cid\":\"$A\",\"type\":\"pin\"}").isPinJson())
                .isTrue();
        for (String other : List.of(
                "$A",
                "[\"$A\"]",
                "cid\n\"$A\"",
                "\"ipfs://$A\"",
                "{\"Cid\":\"$A\",\"Type\":\"recursive\"}",
                "{\"pin\":{\"cid\":\"$A\"}}")) {
            assertThat(entry(other).isPinJson()).as(other).isFalse();
        }
    }

    @Test
    void aDamagedLineDoesNotAffectTheNext() throws IOException {
        assertThat(read("{\"cid\":\n\"$A\"\n{'cid':NaN}\n{\"cid\":\"$B\"} // x\n{\"cid\":\"$C\"}"))
                .containsExactly(
                        "1 ! line is not JSON: it ends in the middle of a value",
                        "2 $A",
                        "3 ! line is not JSON: syntax error near column 2",
                        "4 ! line is not JSON: syntax error near column 58",
                        "5 $C");
    }

    @Test
    void aDamagedDocumentSaysThatTheRestWasNotRead() throws IOException {
        assertThat(read("[\n\"$A\",\n{\"name\":\"a\"},\n\"$B\"\n\"$C\"\n]"))
                .hasSize(4)
                .startsWith("2 $A", "3 ! field cid is missing", "4 $B")
                .last()
                .asString()
                .matches("5 ! invalid JSON: syntax error near column [0-9]+; the rest of the list was not read");
        assertThat(read("[".repeat(5000))).singleElement().asString().contains("nested too deeply");
    }

    @Test
    void aDocumentCanBeFarLongerThanALineButTheOptionsOfAPinCannot() throws IOException {
        List<String> items = read(
                "[" + "\"$A\",".repeat(5000) + "{\"cid\":\"$B\",\"origins\":[" + "1,".repeat(100_000) + "1]},\"$C\"]");
        assertThat(items).hasSize(5002).endsWith("1 $A", "1 ! JSON value is longer than 65536 characters", "1 $C");
    }
}
