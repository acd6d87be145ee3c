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
package org.pinion.spi.endpoint.internal;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.http.Exchange;

/** The endpoints of this peer, built-in and contributed. The service exists also when the REST API has no listener. Any thread. */
public interface EndpointRegistry {
    /** The endpoints that are served now, in the order in which they are matched. */
    List<Endpoint> endpoints();

    /**
     * Serves a request in this process, without authentication. The handler starts on the calling thread and may block it on
     * the body and on writes, so another thread has to consume a response that does not fit the exchange's buffer.
     *
     * <p>A failure before the first write, an unknown route included, is written as the REST API's error response. A later one
     * is put into the trailer {@code X-Stream-Error} if that was announced, and otherwise fails the stage.
     *
     * @param exchange its request needs method, decoded path, query and headers; the path variables are filled in here
     * @return completes when the response has ended
     */
    CompletionStage<Void> dispatch(Exchange exchange);
}
