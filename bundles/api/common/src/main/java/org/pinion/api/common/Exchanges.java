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
package org.pinion.api.common;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.pinion.spi.ClusterException;
import org.pinion.spi.http.Exchange;

/** Support for HTTP handlers that block on a worker thread. */
public final class Exchanges {
    private Exchanges() {}

    /** Sends a whole response of one line of plain text, and waits for the write. */
    public static void sendText(Exchange exchange, int status, String message) throws IOException {
        await(startText(exchange, status, message));
    }

    /** Starts a whole response of one line of plain text, without blocking. */
    public static CompletionStage<Void> startText(Exchange exchange, int status, String message) {
        byte[] text = (message + "\n").getBytes(StandardCharsets.UTF_8);
        exchange.status(status)
                .header("Content-Type", "text/plain; charset=utf-8")
                .header("X-Content-Type-Options", "nosniff")
                .header("Content-Length", Integer.toString(text.length));
        return exchange.write(ByteBuffer.wrap(text));
    }

    /**
     * Waits for a write.
     *
     * @throws ClientGoneException if the transport fails
     * @throws ClusterException if the server has stopped the exchange
     */
    public static void await(CompletionStage<Void> write) throws IOException {
        try {
            write.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof ClusterException stopped) {
                throw stopped;
            }
            throw new ClientGoneException(e);
        }
    }
}
