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
package org.pinion.api.ipfsproxy;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.jetty.client.Request;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.CrossSiteGuard;

/**
 * Applies the IPFS node's list of allowed origins to the commands that the cluster answers in its place. The node checks
 * the requests that are passed on itself. Calls block; any thread.
 */
final class NodeOriginPolicy {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Node node;

    NodeOriginPolicy(Node node) {
        this.node = node;
    }

    /**
     * Returns why a request is refused; empty if it may run. Only requests of foreign pages cost a request to the node.
     *
     * @throws ClusterException {@code UNAVAILABLE} if the node must decide and does not respond
     */
    Optional<String> refusal(Exchange.Request request) {
        return CrossSiteGuard.unverifiedOrigin(request)
                .filter(origin -> !allows(origin, request))
                .map(origin -> "the IPFS node does not accept commands from pages of " + origin
                        + "; allow the origin in Kubo's API.HTTPHeaders.Access-Control-Allow-Origin,"
                        + " or in api.kuborpc.cors_allowed_origins for the embedded node");
    }

    private boolean allows(String origin, Exchange.Request from) {
        Request preflight = node.request("OPTIONS", from.rawTarget().replaceFirst("\\?.*", ""))
                .headers(fields -> {
                    fields.put("Origin", origin).put("Access-Control-Request-Method", "POST");
                    // A Kubo with API.Authorizations requires credentials for preflights too.
                    from.header("authorization").ifPresent(value -> fields.put("Authorization", value));
                });
        try {
            return node.send(preflight, TIMEOUT).getHeaders().getValuesList("Access-Control-Allow-Origin").stream()
                    .anyMatch(allowed -> allowed.equals("*") || allowed.equals(origin));
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "cannot check the origin " + origin + ": " + e.getMessage(), e);
        }
    }
}
