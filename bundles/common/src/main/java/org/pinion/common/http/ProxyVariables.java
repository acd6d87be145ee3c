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
package org.pinion.common.http;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, in upper or lower case, as Go programs do. Immutable. */
public final class ProxyVariables {
    /** No variable is set. */
    public static final ProxyVariables NONE = new ProxyVariables(Map.of());

    private final String http;
    private final String https;
    private final String exemptions;

    /** The variables of an environment. */
    public ProxyVariables(Map<String, String> environment) {
        http = value(environment, name(false));
        https = value(environment, name(true));
        exemptions = value(environment, "NO_PROXY");
    }

    private static String value(Map<String, String> environment, String variable) {
        String upper = environment.getOrDefault(variable, "");
        return (upper.isEmpty() ? environment.getOrDefault(variable.toLowerCase(Locale.ROOT), "") : upper).strip();
    }

    /** The name of the variable for connections with or without TLS. */
    public static String name(boolean secure) {
        return secure ? "HTTPS_PROXY" : "HTTP_PROXY";
    }

    /** Whether that variable has a value. */
    public boolean isSet(boolean secure) {
        return !(secure ? https : http).isEmpty();
    }

    /** Whether a host, in lower case, is this machine or is listed in {@code NO_PROXY}. */
    public boolean isExempt(String host, int port) {
        return NoProxy.isLoopback(host) || NoProxy.exempts(exemptions, host, port);
    }

    /** The proxy in that variable; empty if it names none. */
    public Optional<ProxyServer> proxy(boolean secure) {
        String text = secure ? https : http;
        URI url;
        try {
            url = new URI(text.contains("://") ? text : "http://" + text);
        } catch (URISyntaxException malformed) {
            return Optional.empty();
        }
        String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT).replace("socks5h", "socks5");
        if (url.getHost() == null || !List.of("http", "https", "socks5").contains(scheme)) {
            return Optional.empty();
        }
        int usual = scheme.equals("http") ? 80 : scheme.equals("https") ? 443 : 1080;
        return Optional.of(new ProxyServer(
                scheme,
                url.getHost().replaceAll("[\\[\\]]", ""),
                url.getPort() < 0 ? usual : url.getPort(),
                url.getUserInfo() == null ? "" : url.getUserInfo()));
    }

    /**
     * The proxy for a connection; empty if that is direct.
     *
     * @throws IOException if the variable names no proxy; the message omits its value, which may hold a password
     */
    public Optional<ProxyServer> select(boolean secure, String host, int port) throws IOException {
        if (!isSet(secure) || isExempt(host.toLowerCase(Locale.ROOT), port)) {
            return Optional.empty();
        }
        return Optional.of(proxy(secure)
                .orElseThrow(() -> new IOException(
                        "the variable " + name(secure) + " does not name a proxy; it looks like http://host:port")));
    }
}
