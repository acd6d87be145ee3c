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
package org.pinion.itests.testkit.crowd;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;

/** A delegated router that knows one provider, can be taken out of service, and does not implement {@code /peers}. */
final class FailingRouter implements AutoCloseable {
    private final HttpServer server;
    private final AtomicInteger failures = new AtomicInteger();
    private volatile boolean available = true;

    FailingRouter(CrowdPeer provider) throws IOException {
        byte[] providers =
                """
                {"Providers":[{"Schema":"peer","ID":"%s","Addrs":["%s"],"Protocols":["transport-bitswap"]}]}""".formatted(provider.id(), provider.address().withoutPeerId()).getBytes(StandardCharsets.UTF_8);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                if (!exchange.getRequestURI().getPath().startsWith("/routing/v1/providers/")) {
                    exchange.sendResponseHeaders(501, -1);
                } else if (!available) {
                    failures.incrementAndGet();
                    exchange.sendResponseHeaders(503, -1);
                } else {
                    exchange.getResponseHeaders().set("Content-Type", "application/json");
                    exchange.sendResponseHeaders(200, providers.length);
                    exchange.getResponseBody().write(providers);
                }
            }
        });
        server.start();
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    void setAvailable(boolean available) {
        this.available = available;
    }

    /** How many requests got 503. */
    int failures() {
        return failures.get();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
