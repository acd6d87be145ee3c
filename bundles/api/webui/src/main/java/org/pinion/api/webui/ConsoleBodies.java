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
package org.pinion.api.webui;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;

/** Small JSON documents in requests and answers. */
final class ConsoleBodies {
    private static final int MAX_BODY_BYTES = 64 << 10;
    private static final String TYPE = "application/json";

    private ConsoleBodies() {}

    /** Answers with one object. */
    static CompletionStage<Void> answer(Exchange exchange, Map<String, ?> fields) {
        byte[] bytes = PlainJson.bytes(fields);
        exchange.header("Content-Type", TYPE)
                .header("Content-Length", Integer.toString(bytes.length))
                .header("Cache-Control", "no-store");
        return exchange.write(ByteBuffer.wrap(bytes));
    }

    /**
     * The texts of an object with nothing else in it.
     *
     * @throws ClusterException {@code BAD_REQUEST} if the body is something else; a page of another site cannot send JSON
     *     without asking first, a form of it can only send what is refused here
     */
    static Map<String, String> texts(Exchange exchange) throws IOException {
        String type = exchange.request().header("content-type").orElse("");
        if (!type.equals(TYPE) && !type.startsWith(TYPE + ";")) {
            throw PinParameters.bad("content type \"" + type + "\" is not " + TYPE);
        }
        byte[] body;
        try (InputStream in = exchange.body()) {
            body = in.readNBytes(MAX_BODY_BYTES + 1);
        }
        if (body.length > MAX_BODY_BYTES) {
            throw new ClusterException(ErrorCode.TOO_LARGE, "body is larger than " + MAX_BODY_BYTES + " bytes");
        }
        try {
            return PlainJson.strings(PlainJson.readObject(body));
        } catch (IllegalArgumentException e) {
            throw PinParameters.bad("the body is invalid: " + e.getMessage());
        }
    }

    /** A field that has to be there. */
    static String text(Map<String, String> texts, String name) {
        String value = texts.get(name);
        if (value == null) {
            throw PinParameters.bad("field " + name + " is missing");
        }
        return value;
    }
}
