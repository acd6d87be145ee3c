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
package org.pinion.api.restapi;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.FollowerTemplates;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** The route that reveals the cluster secret. It is a POST because browsers send {@code Origin} with every POST. */
final class FollowerTemplateRoute {

    private final Part<FollowerTemplates> templates;

    FollowerTemplateRoute(Parts parts) {
        this.templates = parts.of(FollowerTemplates.class);
    }

    static List<Declaration<FollowerTemplateRoute>> declarations() {
        return List.of(Endpoint.post(
                        "FollowerTemplate",
                        "/config/follower-template",
                        "Returns the service.json for followers, which contains the cluster secret")
                .tag(Tags.PINION)
                .permission(Permission.ADMIN)
                .sensitive()
                .response(Responses.FOLLOWER_TEMPLATE)
                .rawOf(FollowerTemplateRoute::handle));
    }

    private CompletionStage<Void> handle(Exchange exchange) {
        Exchange.Request request = exchange.request();
        if (request.header("origin").isPresent()) {
            throw forbidden("is never sent to a web page; use ipfs-cluster-ctl follower-template");
        }
        // A plain nginx proxy_pass adds no header, but it removes the hop-by-hop header TE.
        if (!exchange.caller().isAuthenticated() && request.header("te").isEmpty()) {
            throw forbidden(
                    "this request may have passed a proxy, because it lacks the header TE; use ipfs-cluster-ctl follower-template");
        }
        return Replies.later(exchange, templates.call(FollowerTemplates::create), JsonBuffer::json);
    }

    private static ClusterException forbidden(String reason) {
        return new ClusterException(
                ErrorCode.FORBIDDEN, "the follower template contains the cluster secret and " + reason);
    }
}
