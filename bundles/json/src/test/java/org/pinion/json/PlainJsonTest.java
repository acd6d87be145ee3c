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
package org.pinion.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PlainJsonTest {

    private record Label(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void keysKeepTheirOrderAndADuplicateHasItsLastValue() {
        assertThat(PlainJson.readObject(json("{'z':1,'a':{'b':[]},'n':null,'z':2}")))
                .hasToString("{z=2, a={b=[]}, n=null}");
    }

    @Test
    void aNumberHasTheSmallestTypeThatHoldsIt() {
        assertThat(PlainJson.readObject(json("{'a':[1,4294967296,18446744073709551616,1.5,true,null,'1']}")))
                .containsEntry("a", Arrays.asList(1, 1L << 32, BigInteger.ONE.shiftLeft(64), 1.5, true, null, "1"));
    }

    @Test
    void exactNumbersKeepTheirDigits() throws IOException {
        try (JsonParser in = new JsonFactory().createParser("[1,1.50]")) {
            in.nextToken();
            assertThat(PlainJson.readExact(in)).isEqualTo(List.of(1L, new BigDecimal("1.50")));
        }
    }

    @Test
    void smallMapsAndListsCanBeChangedToo() {
        Map<String, @Nullable Object> read = PlainJson.readObject(json("{'a':{},'b':{'c':1},'d':[],'e':[1]}"));
        assertThat(read.values()).allMatch(value -> value instanceof LinkedHashMap || value instanceof ArrayList);
    }

    @Test
    void aRefusalNamesTheCauseAndThePlace() {
        assertThatThrownBy(() -> PlainJson.readObject(json("{\n'a':[1,2}")))
                .hasMessage("Unexpected close marker '}': expected ']' in line 2, column 9");
        assertThatThrownBy(() -> PlainJson.readObject(json("{'a':1")))
                .hasMessageStartingWith("Unexpected end-of-input")
                .hasMessageNotContaining("Source");
        assertThatThrownBy(() -> PlainJson.readObject(json("{'a':" + "[".repeat(100_000))))
                .hasMessageContaining("nesting depth");
        assertThatThrownBy(() -> PlainJson.readObject(json("[]"))).hasMessage("not a JSON object");
        assertThatThrownBy(() -> PlainJson.readObject(json("{}{}"))).hasMessage("more than one JSON value");
        assertThatThrownBy(() -> PlainJson.strings(Map.of("a", 1))).hasMessage("the field \"a\" is not a string");
    }

    @Test
    void otherTypesAreWrittenAsTheirStrings() {
        Object value = PlainJson.object(
                "a", null, "b", new Label("<"), "c", List.of(new PlainJson.Raw("1e-7"), Instant.EPOCH));
        assertThat(PlainJson.line(value)).isEqualTo(json("{'a':null,'b':'<','c':[1e-7,'1970-01-01T00:00:00Z']}\n"));
    }

    @Test
    void theBoundOfASequenceCountsForEachDocument() throws IOException {
        String small = "'" + "a".repeat(9_000) + "' ";
        byte[] text = json(small.repeat(10) + "'" + "a".repeat(40_000) + "'");
        try (JsonSequence documents = new JsonSequence(new ByteArrayInputStream(text), 10_000)) {
            for (int i = 0; i < 10; i++) {
                documents.next();
                assertThat(PlainJson.read(documents.parser())).isEqualTo("a".repeat(9_000));
            }
            documents.next();
            assertThatThrownBy(() -> PlainJson.read(documents.parser())).hasMessageContaining("more than 10000 bytes");
        }
    }
}
