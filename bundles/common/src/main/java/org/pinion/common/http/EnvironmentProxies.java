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
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URL;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Chooses a proxy by {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, in upper or lower case, as Go programs do. Without
 * a variable, Java's system properties apply. Loopback is never proxied. Immutable; it looks no name up.
 */
public final class EnvironmentProxies extends ProxySelector {
    private final ProxyVariables variables;
    private final Authenticator credentials = new ProxyCredentials();

    /** The choice that these environment variables make. */
    public EnvironmentProxies(Map<String, String> environment) {
        variables = new ProxyVariables(environment);
    }

    /** Fails with a {@link ClusterException} if the variable names no HTTP proxy, so that the request does not bypass it. */
    @Override
    public List<Proxy> select(URI address) {
        URL url;
        try {
            // Unlike a URI, a URL knows the host also if that has an underscore.
            url = address.toURL();
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        String host = url.getHost().toLowerCase(Locale.ROOT);
        int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
        if (variables.isExempt(host, port) || NoProxy.exempts(".localhost,0.0.0.0", host, port)) {
            return List.of(Proxy.NO_PROXY);
        }
        boolean secure = url.getProtocol().equals("https");
        if (!variables.isSet(secure)) {
            return ProxySelector.getDefault().select(address);
        }
        // The value may hold a password.
        ProxyServer proxy = proxy(secure)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the variable " + ProxyVariables.name(secure)
                                + " must look like http://host:port; correct it, or list the server in NO_PROXY"));
        return List.of(new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.urlHost(), proxy.port())));
    }

    /** Java's clients can use no other kind. */
    private Optional<ProxyServer> proxy(boolean secure) {
        return variables.proxy(secure).filter(proxy -> proxy.scheme().equals("http"));
    }

    /** Gives a proxy, and no other server, the user and password from its URL; empty if neither variable has any. */
    public Optional<Authenticator> authenticator() {
        boolean hasUser = Stream.concat(proxy(true).stream(), proxy(false).stream())
                .anyMatch(proxy -> !proxy.user().isEmpty());
        return hasUser ? Optional.of(credentials) : Optional.empty();
    }

    private final class ProxyCredentials extends Authenticator {
        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            return proxy(getRequestingURL().getProtocol().equals("https"))
                    .filter(proxy -> getRequestorType() == RequestorType.PROXY
                            && !proxy.user().isEmpty()
                            && proxy.urlHost().equalsIgnoreCase(getRequestingHost())
                            && proxy.port() == getRequestingPort())
                    .map(proxy -> proxy.user().split(":", 2))
                    .map(pair -> new PasswordAuthentication(pair[0], (pair.length > 1 ? pair[1] : "").toCharArray()))
                    .orElse(null);
        }
    }

    /** Does nothing, because there is no other proxy to try. */
    @Override
    public void connectFailed(URI address, SocketAddress proxy, IOException failure) {}
}
