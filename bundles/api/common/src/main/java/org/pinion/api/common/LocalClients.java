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
package org.pinion.api.common;

import java.util.List;
import java.util.regex.Pattern;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.Exchange;

/** An API that requires no authentication gives lasting access, such as an invitation or a token, only to local clients. Pure. */
public final class LocalClients {
    private static final List<String> PROXY_HEADERS =
            List.of("forwarded", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip", "via");
    private static final Pattern LOOPBACK = Pattern.compile("127\\.[0-9.]+|::1");
    private static final Pattern LOOPBACK_ORIGIN =
            Pattern.compile("(?i)https?://(localhost|127\\.[0-9.]+|\\[::1])(:[0-9]+)?");

    private LocalClients() {}

    /**
     * Refuses a caller who is neither authenticated nor on the peer's machine. The server has checked the role.
     *
     * @param refusal why, and what to do instead
     * @throws ClusterException {@code FORBIDDEN}
     */
    public static void requireUnlessAuthenticated(Exchange exchange, String refusal) {
        if (!exchange.caller().isAuthenticated() && !isLocal(exchange.request())) {
            throw new ClusterException(ErrorCode.FORBIDDEN, refusal);
        }
    }

    /** The client of a Unix socket has no address. A page's origin is checked against DNS rebinding and plain proxies. */
    static boolean isLocal(Exchange.Request request) {
        String remote = request.remote();
        return (remote.isEmpty()
                        || remote.equals("shell")
                        || LOOPBACK.matcher(remote).matches())
                && PROXY_HEADERS.stream().noneMatch(request.headers()::containsKey)
                && request.header("origin")
                        .map(LOOPBACK_ORIGIN.asMatchPredicate()::test)
                        .orElse(true);
    }
}
