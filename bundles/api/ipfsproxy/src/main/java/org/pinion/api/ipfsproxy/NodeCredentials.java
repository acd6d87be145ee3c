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

import java.nio.file.Path;
import java.util.Optional;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.access.Caller;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.ipfsconnector.internal.RpcEndpoint;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * Chooses the {@code Authorization} header of requests to the IPFS node. When the proxy has authenticated a client, the server has
 * removed the client's header, so that no token reaches another program. This peer's own Kubo RPC API requires authentication too,
 * and gets the peer's internal token for such a client. Any thread.
 */
final class NodeCredentials {
    private final Part<HttpListening> ownApi;
    private final Part<ApiAuthentication> authentication;
    private final NodeAddress node;

    NodeCredentials(Parts parts, NodeAddress node) {
        this.ownApi = parts.of(HttpListening.class, "(pinion.api=kuborpc)");
        this.authentication = parts.of(ApiAuthentication.class);
        this.node = node;
    }

    /** The header for a request on behalf of a client. A proxy that is open to everybody grants nothing at the node. */
    Optional<String> header(Exchange client) {
        Caller caller = client.caller();
        boolean isAuthenticated =
                caller.kind() == Caller.Kind.USER || !caller.credential().isEmpty();
        ApiAuthentication server = isAuthenticated && isOwnApi() ? authentication.now() : null;
        return server == null
                ? client.request().header("authorization")
                : Optional.of("Bearer " + server.internalToken());
    }

    private boolean isOwnApi() {
        HttpListening api = ownApi.now();
        return api != null && api.addresses().stream().anyMatch(listener -> reaches(node, listener));
    }

    /** Whether a connection to the node is sure to end at that listener. A host name could also lead to another program. */
    static boolean reaches(NodeAddress node, Multiaddr listener) {
        RpcEndpoint at = RpcEndpoint.of(listener);
        if (node.socket() != null || at.socket() != null) {
            return at.socket() != null && Path.of(at.socket()).equals(node.socket());
        }
        return at.port() == node.port()
                && (at.host().equals(node.host())
                        || (at.host().equals("0.0.0.0") && node.host().equals("127.0.0.1"))
                        || (at.host().equals("::") && node.host().equals("::1")));
    }
}
