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
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;

/** The byte stream under an {@link HttpConnection}. One thread may read while another one writes. */
public interface Link {
    /** The value of the {@code Host} header. */
    String host();

    /** What precedes the path in a request line: the server's URL when a proxy takes the request, else nothing. */
    default String base() {
        return "";
    }

    /** Headers that every request on this link needs. */
    default Map<String, String> headers() {
        return Map.of();
    }

    /** What the other side sends. */
    InputStream in() throws IOException;

    /** What is sent to the other side, at {@code flush} at the latest. */
    OutputStream out() throws IOException;

    /** Limits how long one read may block before it fails with {@link java.net.SocketTimeoutException}; zero means no limit. */
    void readTimeout(Duration timeout) throws IOException;

    /** Whether a second request may follow the first. */
    default boolean keepsAlive() {
        return true;
    }

    /** Whether the server is known to have closed this idle link. Never blocks. */
    default boolean isStale() throws IOException {
        return false;
    }

    /** Closes both directions after a complete exchange. Any thread; a blocked read or write fails. */
    void close();

    /** Closes both directions in the middle of an exchange. Any thread; a blocked read or write fails. */
    default void abort() {
        close();
    }
}
