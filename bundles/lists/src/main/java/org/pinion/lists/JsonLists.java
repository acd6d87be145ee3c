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

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.json.PlainJson;

/** Reads JSON lines, and JSON documents of any size in bounded memory. Not thread-safe. */
final class JsonLists {
    private static final JsonFactory JSON = JsonFactory.builder()
            // The keys of "ipfs pin ls" are CIDs, which would fill the table of names.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(1 << 20)
                    .maxNestingDepth(64)
                    .build())
            .build();

    private final ItemSelector items;
    private final ExportPages pages = new ExportPages();

    JsonLists(ItemSelector items) {
        this.items = items;
    }

    /** The value of a text that is exactly one JSON value; otherwise null. */
    static @Nullable Object parseOrNull(String text) {
        try (JsonParser in = JSON.createParser(text)) {
            Object value = in.nextToken() == null ? null : PlainJson.readExact(in);
            return in.nextToken() == null ? value : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** Reads a line that is one JSON value, or pages that were joined. Nothing of a line with a syntax error is used. */
    void readLine(long line, String text) throws IOException {
        try (JsonParser in = JSON.createParser(text)) {
            in.nextToken();
            boolean mayBePage = PlainJson.readExact(in) instanceof Map<?, ?> first && first.get("cid") == null;
            while (in.nextToken() != null) {
                if (!mayBePage) {
                    items.invalid(line, "line holds more than one JSON value");
                    return;
                }
                in.skipChildren();
            }
        } catch (JsonProcessingException e) {
            items.invalid(line, "line is not JSON: " + describe(e));
            return;
        }
        read(JSON.createParser(text), line - 1, true);
    }

    /** Reads the rest of the list as a sequence of JSON values. A syntax error ends it. */
    void readDocuments(LineReader text) throws IOException {
        read(JSON.createParser(text), text.lineCount(), false);
    }

    /** Ends the list. */
    void finish() {
        pages.check(items);
    }

    private void read(JsonParser parser, long linesBefore, boolean isWholeLine) throws IOException {
        JsonWalk walk = null;
        try (JsonParser in = parser) {
            while (in.nextToken() != null) {
                walk = new JsonWalk(in, linesBefore, isWholeLine, items, pages);
                walk.run();
            }
        } catch (JsonProcessingException e) {
            if (walk != null) {
                walk.abandon();
            }
            JsonLocation where = e.getLocation() == null ? parser.currentLocation() : e.getLocation();
            items.invalid(
                    linesBefore + where.getLineNr(), "invalid JSON: " + describe(e) + PinListReader.REST_NOT_READ);
        }
    }

    /** Jackson's own messages name its classes and features. */
    private static String describe(JsonProcessingException e) {
        if (e instanceof StreamConstraintsException) {
            return "a value is too long or nested too deeply";
        }
        if (e instanceof JsonEOFException || e.getOriginalMessage().startsWith("Unexpected end-of-input")) {
            return "it ends in the middle of a value";
        }
        return "syntax error"
                + (e.getLocation() == null
                        ? ""
                        : " near column " + e.getLocation().getColumnNr());
    }
}
