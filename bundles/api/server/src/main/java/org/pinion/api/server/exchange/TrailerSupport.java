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
package org.pinion.api.server.exchange;

import java.net.InetSocketAddress;
import java.util.Set;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Request;

/**
 * What a request reveals about the path that its response takes to the client. nginx drops trailers, and stops sending the
 * request body when the response begins, but it adds no header of its own unless it is configured to. Mistaking a direct client
 * for a proxied one is the safe error: that client still notices a failure, at worst without its reason.
 */
public enum TrailerSupport {
    /** The client declared with {@code TE: trailers}, which proxies pass on only if it is true, that trailers reach it. */
    ACCEPTS_TRAILERS,

    /** Nothing indicates a proxy. The clients of IPFS Cluster and Kubo read trailers without declaring it. */
    PRESUMED_DIRECT,

    /** HTTP/1.0, a reverse proxy or a browser. */
    DROPS_TRAILERS;

    /** Headers that proxies add, and the one that marks the Fetch API, which has no access to trailers. */
    private static final Set<String> INDICATORS = Set.of(
            "via",
            "forwarded",
            "x-forwarded-for",
            "x-forwarded-host",
            "x-forwarded-proto",
            "x-real-ip",
            "sec-fetch-mode");

    public static TrailerSupport of(Request request) {
        if (request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_0) {
            return DROPS_TRAILERS;
        }
        HttpFields headers = request.getHeaders();
        if (headers.contains(HttpHeader.TE, "trailers")) {
            return ACCEPTS_TRAILERS;
        }
        return hasProxyHeaders(headers) || namesAnotherPort(request) ? DROPS_TRAILERS : PRESUMED_DIRECT;
    }

    /**
     * nginx writes its own {@code Host} and {@code Connection: close} before the headers that it passes on. Go's client, and so
     * Kubo's, sends {@code Connection: close} as well, but after {@code User-Agent}.
     */
    private static boolean hasProxyHeaders(HttpFields headers) {
        boolean afterHost = false;
        boolean afterConnection = false;
        for (HttpField field : headers) {
            HttpHeader name = field.getHeader();
            if (INDICATORS.contains(field.getLowerCaseName()) || (afterConnection && name == HttpHeader.USER_AGENT)) {
                return true;
            }
            afterConnection |= afterHost && name == HttpHeader.CONNECTION && !field.contains("keep-alive");
            afterHost |= name == HttpHeader.HOST;
        }
        return false;
    }

    /** An HTTP library names every port but the default one. A proxy sends its public host name, or that of its upstream group. */
    private static boolean namesAnotherPort(Request request) {
        return request.getConnectionMetaData().getLocalSocketAddress() instanceof InetSocketAddress local
                && local.getPort() != 80
                && local.getPort() != 443
                && request.getHttpURI().getPort() <= 0
                && request.getHeaders().contains(HttpHeader.USER_AGENT);
    }
}
