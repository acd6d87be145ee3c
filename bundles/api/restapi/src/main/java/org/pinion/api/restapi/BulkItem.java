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
package org.pinion.api.restapi;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.InvalidFieldException;
import org.pinion.json.PinJsonReader;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.http.PinParameters;

/**
 * One line of a bulk request: a CID as a JSON text, or an object with {@code cid} and the fields of a pin as lists of pins
 * have them, so that the lines of {@code GET /allocations} are such lines.
 *
 * @param cid the content
 * @param options the options
 */
record BulkItem(Cid cid, PinOptions options) {
    private static final JsonFactory JSON = new JsonFactory();
    /** The cluster decides these itself, whatever a line of a pin list says. */
    private static final Set<String> IGNORED = Set.of("allocations", "max_depth", "reference", "timestamp");

    /**
     * Reads a line.
     *
     * @param now for {@code expire_in}
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} that names what is wrong
     */
    static BulkItem parse(byte[] line, Instant now) {
        try (JsonParser parser = JSON.createParser(line)) {
            JsonToken first = parser.nextToken();
            BulkItem item;
            if (first == JsonToken.VALUE_STRING) {
                item = new BulkItem(cid(parser.getText()), PinOptions.NONE);
            } else if (first == JsonToken.START_OBJECT) {
                item = read(parser, now);
            } else {
                throw PinParameters.bad("line is neither a JSON object nor a text");
            }
            if (parser.nextToken() != null) {
                throw PinParameters.bad("line holds more than one JSON value");
            }
            return item;
        } catch (JsonProcessingException e) {
            throw PinParameters.bad("line is not JSON: "
                    + e.getOriginalMessage().lines().findFirst().orElse("").replaceAll(" \\(start marker .*", ""));
        } catch (IOException e) {
            throw PinParameters.bad("line is not JSON: " + e.getMessage());
        }
    }

    private static Cid cid(String text) {
        return PinParameters.cid(text, "error decoding Cid: ");
    }

    private static BulkItem read(JsonParser parser, Instant now) throws IOException {
        try {
            Pin pin = new PinJsonReader(PinType.DATA, -1, time -> {})
                    .read(parser, (key, in, options) -> requestField(key, in, options, now));
            return new BulkItem(pin.cid(), pin.options());
        } catch (InvalidFieldException e) {
            boolean cid = e.key().equals("cid") || e.key().equals("pin_update");
            throw PinParameters.bad((cid ? "error decoding Cid: " : "field " + e.key() + " invalid: ") + e.reason());
        } catch (IllegalArgumentException e) {
            throw PinParameters.bad("field cid is missing");
        }
    }

    /** Reads the fields that mean something else in a request than in a stored pin. */
    private static boolean requestField(String key, JsonParser in, PinOptions.Builder options, Instant now)
            throws IOException {
        switch (key) {
            case "type" -> {
                String type = PinJsonReader.string(in);
                if (!type.isEmpty() && PinType.ofText(type) != PinType.DATA) {
                    throw new IllegalArgumentException("\"" + type + "\" cannot be pinned, only \"pin\"");
                }
            }
            case "expire_at" -> {
                // An empty text is no value, so it must not cancel expire_in.
                return PinJsonReader.string(in).isEmpty();
            }
            case "expire_in" -> {
                String text = PinJsonReader.string(in);
                Duration wait = Times.duration(text);
                if (wait.compareTo(Duration.ofSeconds(1)) < 0) {
                    throw new IllegalArgumentException(text + " is less than a second");
                }
                options.expireAt(now.plus(wait));
            }
            default -> {
                return IGNORED.contains(key);
            }
        }
        return true;
    }
}
