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
package org.pinion.common.http.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries one request after another to a server, which is at the end of an {@link HttpConnection} or in this process. One thread may
 * write the body of a request while another reads the response.
 */
public interface ClientConnection extends AutoCloseable {
    /** Sends a head. A body follows when {@code headers} announce one. */
    void send(String method, String target, Map<String, String> headers) throws IOException;

    /** Takes the body of the request. */
    OutputStream out();

    /** Whether a body of unknown length is written in chunked coding. Otherwise it is written as it is, and ended by closing {@link #out}. */
    default boolean needsChunks() {
        return false;
    }

    /** The response to a head with {@code Expect}; null if the body is to be sent first. */
    default @Nullable HttpResponse early(String method) throws IOException {
        return null;
    }

    /** Waits for the head of the final response. */
    HttpResponse read(String method) throws IOException;

    /** Every later read fails after this moment of {@code System.nanoTime()}; 0 = never. */
    void deadline(long nanos);

    /** Whether the server has certainly received the request, so that it must not be repeated on another connection. */
    boolean anyByte();

    /** The value of the {@code Host} header. */
    String host();

    /** The path under which the server has the API; may be empty. */
    default String pathPrefix() {
        return "";
    }

    /** Whether another request may follow. */
    default boolean isReusable() {
        return false;
    }

    /** Whether the server is known to have closed this idle connection, or has sent bytes that belong to no request. */
    default boolean isStale() {
        return false;
    }

    /** Cancels a running request, whose reads and writes then fail. Any thread. */
    @Override
    void close();
}
