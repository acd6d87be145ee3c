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
package org.pinion.client;

import java.io.IOException;
import java.time.Duration;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.common.http.wire.Link;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * A way to reach an API: makes channels that carry HTTP/1.1. TCP, TLS and unix sockets are built in; others are given by
 * {@link ClientSettings#withTransport}. Any thread.
 */
@ConsumerType
public interface Transport extends AutoCloseable {
    /** Whether this transport is the one for an address. */
    boolean takes(Multiaddr address);

    /**
     * Connects, and blocks until that is done.
     *
     * @param timeout longest wait for the connection
     * @throws IOException if it fails; the message gives the reason in one line
     */
    Channel open(Multiaddr address, Duration timeout) throws IOException;

    /** Frees what all channels share; channels must be closed before. */
    @Override
    default void close() {}

    /**
     * Bytes in both directions. One thread may read while another one writes. An implementation provides {@code host}, {@code in},
     * {@code out}, {@code readTimeout} and {@code close}.
     */
    @ConsumerType
    interface Channel extends Link, AutoCloseable {
        @Override
        void close();
    }
}
