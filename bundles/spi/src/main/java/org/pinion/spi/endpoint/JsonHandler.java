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
package org.pinion.spi.endpoint;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.spi.PluginApi;

/** A handler that returns a value, which the REST API writes as JSON. Called on a worker thread, which it may block. */
@PluginApi
@ConsumerType
@FunctionalInterface
public interface JsonHandler {
    /**
     * Computes the response. To fail, throw a {@link org.pinion.spi.ClusterException}, whose code decides the status, or an
     * {@code HttpStatusException}. An {@link IllegalArgumentException} is status 400 and any other exception 500.
     *
     * @return null for status 204; a map or record for an object; an iterable for an array; a string, number, boolean, enum,
     *     instant, CID, peer ID, multiaddress, pin or alert; or a completion stage of these. For {@link Payload#lines}, an iterable
     *     or a {@link org.pinion.spi.flow.Cursor}, which is closed afterwards
     */
    @Nullable
    Object respond(EndpointCall call) throws Exception;
}
