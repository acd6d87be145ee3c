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
package org.pinion.cli.ctl;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.pinion.client.http.PathPrefix;
import org.pinion.client.http.Redirect;
import org.pinion.client.http.Urls;
import org.pinion.common.http.NoProxy;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * One address of a REST API, given as a URL or as a multiaddress.
 *
 * @param scheme {@code http} or {@code https} for a URL; empty for a multiaddress
 */
record ApiAddress(Multiaddr multiaddr, String scheme) {
    /** Reads an address; {@code source} names where it came from, for the error. */
    static ApiAddress parse(String text, String source) {
        if (!text.startsWith("/") && text.contains("://")) {
            return parseUrl(text, "parsing " + source + " URL");
        }
        ApiAddress address;
        try {
            address = new ApiAddress(Multiaddr.parse(text), "");
        } catch (IllegalArgumentException e) {
            throw CtlException.doing(
                    "parsing " + source + " multiaddress",
                    e.getMessage() + (text.startsWith("/") ? "" : "; a URL begins with http:// or https://"));
        }
        if (address.isLibp2p() && address.multiaddr.withoutPeerId().isEmpty()) {
            throw CtlException.doing(Connecting.CREATING, "address is nothing but a peer's id: " + text);
        }
        if (!address.isLibp2p() && !address.multiaddr.has("unix") && !address.multiaddr.has("tcp")) {
            throw CtlException.doing(Connecting.CREATING, "address has neither a TCP port nor a unix path: " + text);
        }
        return address;
    }

    private static ApiAddress parseUrl(String text, String doing) {
        if (text.contains("@") || text.contains("?") || text.contains("#")) {
            // The URL is not quoted, because these parts can hold a secret.
            throw CtlException.doing(
                    doing,
                    "it cannot have a user, a query or a fragment; give credentials with --token or --basic-auth");
        }
        try {
            URI url = Urls.parse(text).normalize();
            Redirect server = Redirect.of(url);
            String prefix = url.getPath().replaceAll("^/+|/+$", "");
            String path = prefix.isEmpty() ? "" : "/http-path/" + URLEncoder.encode(prefix, StandardCharsets.UTF_8);
            return new ApiAddress(Multiaddr.parse(server.address() + path), server.https() ? "https" : "http");
        } catch (IOException | IllegalArgumentException e) {
            throw CtlException.doing(doing, "\"" + text + "\" does not have the form http[s]://HOST[:PORT][/PREFIX]");
        }
    }

    boolean isLibp2p() {
        return multiaddr.has("p2p") || multiaddr.has("dnsaddr");
    }

    boolean hasUrl() {
        return !isLibp2p() && multiaddr.has("tcp");
    }

    boolean namesTls() {
        return scheme.equals("https") || (!isLibp2p() && (multiaddr.has("https") || multiaddr.has("tls")));
    }

    boolean isOnThisMachine() {
        return multiaddr.has("unix") || NoProxy.isLoopback(host());
    }

    private String host() {
        return String.valueOf(multiaddr.components().get(0).value()).toLowerCase(Locale.ROOT);
    }

    /** The same text for all spellings of one scheme, host, port and prefix. It is a URL if the address has one. */
    String canonical(boolean https) {
        if (!hasUrl()) {
            return multiaddr.toString();
        }
        String host = multiaddr.value("ip6").map(ip -> "[" + ip + "]").orElseGet(this::host);
        return (https ? "https://" : "http://") + host + ":"
                + multiaddr.value("tcp").orElseThrow() + PathPrefix.of(multiaddr);
    }
}
