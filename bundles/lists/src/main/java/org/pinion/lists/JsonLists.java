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
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/** Reads JSON lines, and JSON documents of any size in bounded memory. Not thread-safe. */
final class JsonLists {
    static final JsonFactory JSON = JsonFactory.builder()
            // The keys of "ipfs pin ls" are CIDs, which would fill the table of names.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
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

    /** Why a line is neither one JSON value nor objects that were joined; null if it is. */
    static @Nullable String fault(String text) throws IOException {
        try (JsonParser in = JSON.createParser(text)) {
            for (int count = 0; in.nextToken() != null; count++) {
                if (count > 0 && !text.startsWith("{")) {
                    return "line holds more than one JSON value";
                }
                in.skipChildren();
            }
            return null;
        } catch (JsonProcessingException e) {
            return "line is not JSON: " + describe(e);
        }
    }

    /** Reads a line. Nothing of a line with a syntax error is used. */
    void readLine(long line, String text) throws IOException {
        String fault = fault(text);
        if (fault == null) {
            read(JSON.createParser(text), line - 1, true);
        } else {
            items.invalid(line, fault);
        }
    }

    /** Reads the rest of the list as a sequence of JSON values. A syntax error ends it. */
    void readDocuments(Reader text, long linesBefore) throws IOException {
        read(JSON.createParser(text), linesBefore, false);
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
                walk.release();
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
