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
package org.pinion.api.server;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.Multiaddr;

/** The listeners at which one API is served. Thread-safe. */
interface RunningServer extends AutoCloseable {
    /** The listen addresses, with the actual ports. */
    List<Multiaddr> addresses();

    /**
     * Releases the addresses and lets open requests continue. The caller must still call {@link #close}.
     *
     * @return completes when the requests that are running now have ended
     */
    CompletableFuture<Void> drain();

    /** Closes the listeners, ends open streams with an error, and waits briefly for them. */
    @Override
    void close();
}
