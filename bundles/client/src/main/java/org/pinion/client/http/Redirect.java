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
package org.pinion.client.http;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import org.pinion.common.http.wire.HttpResponse;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * The target of a redirect.
 *
 * @param url the whole address, for messages
 * @param https whether it is behind TLS
 * @param host name or address, without brackets
 * @param port its port
 * @param target path and query
 */
public record Redirect(String url, boolean https, String host, int port, String target) {
    /** The most redirects that one request follows. */
    public static final int MAX = 10;

    private static final List<Integer> SAME_REQUEST = List.of(301, 302, 307, 308);
    private static final int SEE_OTHER = 303;

    /** Whether a response redirects the same request; 303 does so only for GET. */
    public static boolean is(HttpResponse answer, String method) {
        boolean moved =
                SAME_REQUEST.contains(answer.status()) || (answer.status() == SEE_OTHER && method.equals("GET"));
        return moved && !answer.header("location").isEmpty();
    }

    /** The first step: a whole URL. */
    public static Redirect of(URI uri) throws IOException {
        String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
        String host = uri.getHost();
        boolean https = scheme.equals("https");
        if (host == null || !(https || scheme.equals("http"))) {
            throw new IOException("not an address of HTTP: " + uri);
        }
        String path = uri.getRawPath() == null || uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        return new Redirect(
                uri.toString(),
                https,
                host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                uri.getPort() >= 0 ? uri.getPort() : https ? 443 : 80,
                uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery());
    }

    /** Resolves the {@code Location} of the response to this request. */
    public Redirect next(String location) throws IOException {
        try {
            return of(Urls.parse(url).resolve(Urls.parse(location)));
        } catch (IllegalArgumentException e) {
            throw new IOException("the server sends the request on to something that is no address: " + location, e);
        }
    }

    /** Whether the same server is meant, which may get the same credentials. */
    public boolean isSameServer(Redirect other) {
        return https == other.https && port == other.port && host.equalsIgnoreCase(other.host);
    }

    public Multiaddr address() {
        String kind = host.indexOf(':') >= 0 ? "ip6" : host.matches("[0-9.]+") ? "ip4" : "dns";
        return Multiaddr.parse("/" + kind + "/" + host + "/tcp/" + port);
    }
}
