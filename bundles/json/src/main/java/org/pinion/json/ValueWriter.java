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

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/** Writes the values of which records consist. Not thread-safe. */
final class ValueWriter {
    private static final SerializedString UNSET_TIME = new SerializedString(Rfc3339.UNSET);

    private final Function<Instant, ZoneOffset> offsets;
    private final ConversionCache<PeerId, SerializedString> peerTexts =
            new ConversionCache<>(peer -> new SerializedString(peer.toString()));

    // Consecutive rows often have the same time.
    private @Nullable Instant lastTime;
    private byte[] lastTimeText = {};

    ValueWriter(Function<Instant, ZoneOffset> offsets) {
        this.offsets = offsets;
    }

    void cid(JsonGenerator out, @Nullable Cid cid) throws IOException {
        if (cid == null) {
            out.writeNull();
        } else {
            byte[] text = cid.toString().getBytes(StandardCharsets.ISO_8859_1);
            out.writeRawUTF8String(text, 0, text.length);
        }
    }

    void time(JsonGenerator out, @Nullable Instant time) throws IOException {
        if (time == null) {
            out.writeString(UNSET_TIME);
            return;
        }
        if (!time.equals(lastTime)) {
            lastTimeText = Rfc3339.format(time, offsets.apply(time)).getBytes(StandardCharsets.ISO_8859_1);
            lastTime = time;
        }
        out.writeRawUTF8String(lastTimeText, 0, lastTimeText.length);
    }

    SerializedString text(PeerId peer) {
        return peerTexts.get(peer);
    }

    void peers(JsonGenerator out, List<PeerId> peers, boolean nullIfEmpty) throws IOException {
        if (nullIfEmpty && peers.isEmpty()) {
            out.writeNull();
            return;
        }
        out.writeStartArray();
        for (int i = 0; i < peers.size(); i++) {
            out.writeString(text(peers.get(i)));
        }
        out.writeEndArray();
    }

    static void strings(JsonGenerator out, List<?> values, boolean nullIfEmpty) throws IOException {
        if (nullIfEmpty && values.isEmpty()) {
            out.writeNull();
            return;
        }
        out.writeStartArray();
        for (int i = 0; i < values.size(); i++) {
            out.writeString(values.get(i).toString());
        }
        out.writeEndArray();
    }

    static void metadata(JsonGenerator out, Map<String, String> metadata, boolean nullIfEmpty) throws IOException {
        if (nullIfEmpty && metadata.isEmpty()) {
            out.writeNull();
            return;
        }
        out.writeStartObject();
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            out.writeStringField(GoJson.wellFormed(entry.getKey()), GoJson.wellFormed(entry.getValue()));
        }
        out.writeEndObject();
    }

    static void unsigned(JsonGenerator out, long value) throws IOException {
        if (value >= 0) {
            out.writeNumber(value);
        } else {
            out.writeNumber(Long.toUnsignedString(value));
        }
    }
}
