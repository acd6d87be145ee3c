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
package org.pinion.ipfsconnector.ipfshttp;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.json.JsonSequence;
import org.pinion.json.PlainJson;

/** Reads JSON objects one after another from a stream. One thread. */
final class KuboObjects implements Closeable {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(32)
                    .maxStringLength(1 << 20)
                    .build())
            .build();
    private static final int MAX_OBJECT_BYTES = 16 << 20;

    private final JsonSequence objects;

    /** The text is not what was expected; the stream itself is sound. */
    static final class BadAnswerException extends IOException {
        private static final long serialVersionUID = 1L;

        BadAnswerException(String message) {
            super(message);
        }
    }

    KuboObjects(InputStream in) {
        objects = new JsonSequence(in, MAX_OBJECT_BYTES, FACTORY);
    }

    /** The next object without its null fields, or null at the end. */
    @Nullable
    @SuppressWarnings("unchecked") // the keys of a JSON object are strings
    Map<String, Object> next() throws IOException {
        try {
            JsonToken token = objects.next();
            if (token == null) {
                return null;
            }
            if (!(PlainJson.read(objects.parser()) instanceof Map<?, ?> object)) {
                throw new BadAnswerException("a JSON object was expected, not " + token);
            }
            object.values().removeIf(Objects::isNull);
            return (Map<String, Object>) object;
        } catch (JsonProcessingException e) {
            throw new BadAnswerException(PlainJson.reason(e));
        }
    }

    /** A text field, or empty. */
    static String text(Map<String, Object> object, String name) {
        return object.get(name) instanceof String text ? text : "";
    }

    /** A number field, or 0. */
    static long number(Map<String, Object> object, String name) {
        return object.get(name) instanceof Number number ? number.longValue() : 0;
    }

    /** A list field, or an empty list. */
    static List<?> list(Map<String, Object> object, String name) {
        return object.get(name) instanceof List<?> list ? list : List.of();
    }

    /** The CID text of a link {@code {"/": "…"}}, or empty. */
    static String link(Map<String, Object> object, String name) {
        return object.get(name) instanceof Map<?, ?> link && link.get("/") instanceof String cid ? cid : "";
    }

    @Override
    public void close() throws IOException {
        objects.close();
    }
}
