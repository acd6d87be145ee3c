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
package org.pinion.spi.http.internal;

import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.Exchange;

/**
 * Arguments of a command of Kubo's RPC API that also takes them from standard input: the values of {@code arg}, then the
 * lines of the body's first part, as which clients send what they read there. Stateless.
 *
 * @spec https://docs.ipfs.tech/reference/kubo/rpc/ Kubo RPC API
 */
public final class CommandArguments {
    /** Most bytes of arguments in a body: some 250,000 CIDs. */
    public static final int MAX_BODY_BYTES = 16 << 20;

    private CommandArguments() {}

    /**
     * All arguments, in order; possibly none. Blocks while the client sends.
     *
     * @throws ClusterException {@code BAD_REQUEST} if the body is malformed, {@code TOO_LARGE} if it is larger than
     *     {@value #MAX_BODY_BYTES} bytes
     */
    public static List<String> of(Exchange exchange) throws IOException {
        Exchange.Request request = exchange.request();
        List<String> all = new ArrayList<>(request.query().getOrDefault("arg", List.of()));
        String type = request.header("content-type").orElse("");
        if (HeaderValue.parse(type).value().toLowerCase(Locale.ROOT).equals("multipart/form-data")) {
            PushbackInputStream body = new PushbackInputStream(exchange.body(), 1);
            int first = body.read();
            // some clients name the type of a body that they do not send
            if (first >= 0) {
                body.unread(first);
                lines(new MultipartReader(body, type), all);
            }
        }
        return all;
    }

    private static void lines(MultipartReader parts, List<String> into) throws IOException {
        if (!parts.next()) {
            return;
        }
        byte[] lines = parts.content().readNBytes(MAX_BODY_BYTES + 1);
        if (lines.length > MAX_BODY_BYTES) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the arguments in the body are larger than " + MAX_BODY_BYTES + " bytes; send them in parts");
        }
        new String(lines, StandardCharsets.UTF_8).lines().forEach(into::add);
    }
}
