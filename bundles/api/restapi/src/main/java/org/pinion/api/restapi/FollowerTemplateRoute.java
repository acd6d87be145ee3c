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
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.config.FollowerTemplates;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * The only route that reveals the cluster secret. It serves authenticated administrators or, on an API without credentials, clients on
 * this machine, and never a web page. It is a POST because browsers send {@code Origin} with every POST, also after DNS
 * rebinding, and because the default CORS rules let every page read the response to a GET.
 */
final class FollowerTemplateRoute {
    private static final List<String> PROXY_HEADERS =
            List.of("forwarded", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip", "via");

    private final Part<FollowerTemplates> templates;

    FollowerTemplateRoute(Parts parts) {
        this.templates = parts.of(FollowerTemplates.class);
    }

    Endpoint endpoint() {
        return Endpoint.post(
                        "FollowerTemplate",
                        "/config/follower-template",
                        "Returns the service.json for followers, which contains the cluster secret")
                .tag(Tags.PINION)
                .permission(Permission.ADMIN)
                .response(Payload.json(Schemas.FOLLOWER_TEMPLATE))
                .raw(this::handle);
    }

    private CompletionStage<Void> handle(Exchange exchange) {
        Exchange.Request request = exchange.request();
        if (request.header("origin").isPresent()) {
            throw forbidden("is never sent to a web page; use ipfs-cluster-ctl follower-template");
        }
        if (!exchange.caller().isAuthenticated() && !isLocal(request)) {
            throw forbidden("this API has no basic_auth_credentials; run ipfs-cluster-ctl follower-template on the"
                    + " peer's machine, against a loopback address or a Unix socket and not through a proxy");
        }
        exchange.header("Cache-Control", "no-store");
        return Replies.later(exchange, templates.call(FollowerTemplates::create), FollowerTemplateRoute::write);
    }

    /**
     * The client of a Unix socket has no address; that of a libp2p stream is a peer id. A plain nginx {@code proxy_pass} adds no
     * header, but it removes the hop-by-hop header {@code TE}, so a direct client has to send that.
     */
    static boolean isLocal(Exchange.Request request) {
        String remote = request.remote();
        boolean sameMachine = remote.isEmpty() || remote.startsWith("127.") || remote.equals("::1");
        return sameMachine
                && request.header("te").isPresent()
                && PROXY_HEADERS.stream().noneMatch(request.headers()::containsKey);
    }

    private static ClusterException forbidden(String reason) {
        return new ClusterException(
                ErrorCode.FORBIDDEN, "the follower template contains the cluster secret and " + reason);
    }

    private static void write(JsonBuffer out, FollowerTemplate template) {
        out.raw("{\"template\":").string(template.json());
        out.raw(",\"warnings\":").array(template.warnings(), JsonBuffer::string).raw('}');
    }
}
