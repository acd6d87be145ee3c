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
package org.pinion.api.gateway;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.Exchange;

/**
 * The host and the scheme that the client used, as a reverse proxy reports them if there is one.
 *
 * @param name in lower case, without a final dot; empty if the request has none
 * @param port with its colon; empty if the request has none
 */
record RequestHost(String name, String port, boolean isHttps) {
    private static final int MAX_CHARS = 260;
    private static final int MAX_PORT = 65_535;

    /** Only these characters reach a redirect, a page or a DNS query. */
    private static final Pattern AUTHORITY = Pattern.compile("([a-z0-9_.-]*+|\\[[0-9a-f:.]++])(:[0-9]{0,5})?");

    /**
     * Reads the headers.
     *
     * @throws HttpStatusException 400 for anything but a host name or an address with an optional port
     */
    static RequestHost of(Exchange exchange, boolean hasTls) {
        if (!nearestToClient(exchange.request(), "x-forwarded-host").isEmpty()) {
            // A client can send the header too, and a shared cache must not give that response to others.
            exchange.header("Vary", "X-Forwarded-Host");
        }
        return of(exchange.request(), hasTls);
    }

    static RequestHost of(Exchange.Request request, boolean hasTls) {
        String forwarded = nearestToClient(request, "x-forwarded-host");
        String text = forwarded.isEmpty() ? request.header("host").orElse("") : forwarded;
        Matcher parts = AUTHORITY.matcher(text.toLowerCase(Locale.ROOT));
        if (text.length() > MAX_CHARS || !parts.matches()) {
            throw invalid(forwarded);
        }
        String name = parts.group(1);
        String port = parts.group(2) == null || parts.group(2).equals(":") ? "" : parts.group(2);
        if (name.startsWith(".")
                || name.contains("..")
                || (!port.isEmpty() && Integer.parseInt(port.substring(1)) > MAX_PORT)) {
            throw invalid(forwarded);
        }
        String scheme = nearestToClient(request, "x-forwarded-proto");
        return new RequestHost(
                name.endsWith(".") ? name.substring(0, name.length() - 1) : name,
                port,
                scheme.isEmpty() ? hasTls : scheme.equalsIgnoreCase("https"));
    }

    private static HttpStatusException invalid(String forwarded) {
        return new HttpStatusException(
                400,
                (forwarded.isEmpty() ? "Host" : "X-Forwarded-Host") + " must be a host name with an optional port");
    }

    /** Each proxy of a chain appends its value. */
    private static String nearestToClient(Exchange.Request request, String header) {
        String list = request.header(header).orElse("");
        int comma = list.indexOf(',');
        return (comma < 0 ? list : list.substring(0, comma)).strip();
    }

    /** Whether it is a name that can have a DNSLink, and not an address or a name of this machine. */
    boolean isDomain() {
        int dot = name.lastIndexOf('.');
        return dot > 0
                && !name.startsWith("[")
                && !Character.isDigit(name.charAt(dot + 1))
                && !name.endsWith(".localhost");
    }

    /** The origin of another host with this scheme and port. */
    String origin(String host) {
        return (isHttps ? "https://" : "http://") + host + port;
    }
}
