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
package org.pinion.access.links;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.PublicGateway;

/** Chooses the scheme, host and port of a new link, as the console does for its public links. Any thread; does not block. */
final class GatewayOrigin {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[0-9.]+|\\[::1]");
    private static final Pattern AUTHORITY = Pattern.compile("([\\w.-]+|\\[[0-9a-fA-F:.]+])(:[0-9]*)?");
    private static final String LOCALHOST = "localhost";

    private final Part<PublicGateway> configured;
    private final Part<HttpApi> gateway;

    /**
     * Where a link leads.
     *
     * @param url without a slash at its end; empty if no gateway is known
     * @param advice what the sender has to know of it, as a sentence; may be empty
     */
    record Choice(String url, String advice) {}

    GatewayOrigin(Parts parts) {
        configured = parts.of(PublicGateway.class);
        gateway = parts.of(HttpApi.class, "(component.name=org.pinion.api.gateway)");
    }

    /** For a caller that has reached this peer with that request. */
    Choice choose(Exchange.Request request) {
        PublicGateway named = configured.now();
        String url = named == null ? "" : named.url();
        if (!url.isEmpty()) {
            return new Choice(url, "");
        }
        HttpApi own = gateway.now();
        return own == null
                ? choose(List.of(), false, "")
                : choose(
                        own.settings().listen(),
                        own.settings().tls().isPresent(),
                        request.header("host").orElse(""));
    }

    /** Prefers a listener that other machines can reach. One on all addresses gets the host that the caller has used. */
    static Choice choose(List<Multiaddr> listeners, boolean hasTls, String hostHeader) {
        Matcher authority = AUTHORITY.matcher(hostHeader);
        String peerHost = authority.matches() ? authority.group(1) : LOCALHOST;
        Choice choice = new Choice(
                "", "This peer has no gateway, so put the address of another peer's gateway before this path.");
        for (Multiaddr address : listeners) {
            Optional<String> port = address.value("tcp");
            if (port.isEmpty() || address.has("p2p")) {
                continue;
            }
            String host = host(address, peerHost);
            String url = (hasTls ? "https://" : "http://") + host + ":" + port.get();
            if (!LOOPBACK.matcher(host).matches()) {
                return new Choice(url, "");
            }
            choice = new Choice(
                    url,
                    "This address works only on the peer's machine; set api.webui.gateway_url to the address under which"
                            + " others reach a gateway of the cluster.");
        }
        return choice;
    }

    private static String host(Multiaddr address, String peerHost) {
        String bound = address.value("ip6")
                .map(ip -> "[" + ip + "]")
                .orElseGet(() -> String.valueOf(address.components().get(0).value()));
        return bound.equals("0.0.0.0") || bound.equals("[::]") ? peerHost : bound;
    }
}
