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
package org.pinion.state;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import org.pinion.json.PinJsonReader;
import org.pinion.json.PinJsonWriter;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinType;
import org.pinion.spi.privacy.Privacy;

/** Reads an exported pin set, one JSON object after another, and names the line of an invalid pin. */
final class ExportReader implements AutoCloseable {
    private static final JsonFactory FACTORY = new JsonFactory();

    private final JsonParser json;
    private final int firstLine;
    private final PinJsonReader pins = new PinJsonReader(PinType.BAD, 0, time -> {});
    private Privacy privacy = Privacy.PUBLIC;

    /** Leaves {@code in} open when closed. */
    ExportReader(InputStream in) throws IOException {
        this(in, 1);
    }

    /**
     * Reads a part of a text.
     *
     * @param firstLine the number of its first line
     */
    ExportReader(InputStream in, int firstLine) throws IOException {
        this.firstLine = firstLine;
        json = FACTORY.createParser(in);
        json.disable(JsonParser.Feature.AUTO_CLOSE_SOURCE);
    }

    /**
     * The next pin, or null at the end.
     *
     * @throws ClusterException {@code BAD_REQUEST} with the number of the line and what is wrong with it
     */
    @Nullable
    Pin next() throws IOException {
        try {
            JsonToken token = json.nextToken();
            if (token == null) {
                return null;
            }
            return asStored(pins.read(json, (key, in, options) -> readOwnField(key, in)));
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            throw bad(at == null ? json.currentTokenLocation() : at, e.getOriginalMessage(), e);
        } catch (IllegalArgumentException e) {
            throw bad(json.currentTokenLocation(), String.valueOf(e.getMessage()), e);
        } catch (EOFException | ZipException e) {
            throw bad(json.currentLocation(), "what follows cannot be unpacked: " + e.getMessage(), e);
        }
    }

    private boolean readOwnField(String key, JsonParser in) throws IOException {
        if (key.equals(PinJsonWriter.PRIVACY)) {
            privacy = privacy.and(Privacy.parse(in.getText()));
            return true;
        }
        return key.equals("user_allocations");
    }

    /** The strictest privacy of the lines so far. */
    Privacy privacy() {
        return privacy;
    }

    private ClusterException bad(JsonLocation at, String reason, Exception cause) {
        int line = firstLine + at.getLineNr() - 1;
        // what the parser says of the start of an object that is cut off names its source over several lines
        String why = reason.lines().findFirst().orElse("").replaceAll(" \\(start marker .*", "");
        return new ClusterException(ErrorCode.BAD_REQUEST, "line " + line + " is no pin: " + why, cause);
    }

    /** The pin set stores the depth, from which the mode follows. */
    private static Pin asStored(Pin pin) {
        PinMode mode = PinMode.ofDepth(pin.maxDepth());
        return mode == pin.options().mode()
                ? pin
                : pin.withOptions(pin.options().toBuilder().mode(mode).build());
    }

    @Override
    public void close() throws IOException {
        json.close();
    }
}
