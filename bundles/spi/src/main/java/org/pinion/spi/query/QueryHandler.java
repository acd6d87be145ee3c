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
package org.pinion.spi.query;

import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.flow.Cursor;

/** Registered as a service, it answers the requests of {@link PeerQueries} that have its name. */
public interface QueryHandler {
    /** Lower-case words joined with dots, such as {@code scrub.status}. Constant. */
    String name();

    /**
     * Answers a request, on a worker thread that may block. The cursor is read as the caller reads, and then closed.
     *
     * @param caller this peer or a trusted one
     * @throws ClusterException to fail the request with that code and message
     */
    Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request);
}
