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

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.json.PlainJson;

/** Reads the value of a pin's option in JSON, as strings, numbers, booleans, lists and maps. */
final class JsonOption {
    private JsonOption() {}

    /** The value of a text that is exactly one JSON value; otherwise null. */
    static @Nullable Object parseOrNull(String text) {
        try (JsonParser in = JsonLists.JSON.createParser(text)) {
            Object value = in.nextToken() == null ? null : PlainJson.readExact(in);
            return in.nextToken() == null ? value : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** Reads the value at the parser. One that is longer than a line is skipped, and makes its record invalid. */
    static @Nullable Object read(JsonParser in, ListRecord record) throws IOException {
        long limit = in.currentTokenLocation().getCharOffset() + LineReader.MAX_LINE_CHARS;
        int depth =
                in.getParsingContext().getNestingDepth() - (in.currentToken().isStructStart() ? 1 : 0);
        JsonParser bounded = new JsonParserDelegate(in) {
            @Override
            public JsonToken nextToken() throws IOException {
                return checked(in.nextToken());
            }

            @Override
            public JsonToken nextValue() throws IOException {
                return checked(in.nextValue());
            }

            private JsonToken checked(JsonToken token) throws IOException {
                if (in.currentLocation().getCharOffset() > limit) {
                    throw new StreamConstraintsException("too long");
                }
                return token;
            }
        };
        try {
            Object value = PlainJson.readExact(bounded);
            if (in.currentLocation().getCharOffset() <= limit) {
                return value;
            }
        } catch (StreamConstraintsException e) {
            if (in.currentLocation().getCharOffset() <= limit) {
                throw e;
            }
            while (in.getParsingContext().getNestingDepth() > depth) {
                in.nextToken();
            }
        }
        record.refuse(PinListReader.tooLong("JSON value"));
        return null;
    }
}
