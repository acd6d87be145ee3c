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
package org.pinion.itests.acceptance;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** An HTTP server on loopback that records the webhooks that it gets. Thread-safe. */
final class WebhookReceiver implements AutoCloseable {
    private final Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();
    private final HttpServer server;
    private volatile int status = 204;

    /** One request, with its {@code webhook-id} and the status of the response. */
    record Delivery(String id, String body, int status) {}

    WebhookReceiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        server.createContext("/", exchange -> {
            try (exchange) {
                int answer = status;
                String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                deliveries.add(new Delivery(
                        String.valueOf(exchange.getRequestHeaders().getFirst("webhook-id")), body, answer));
                exchange.sendResponseHeaders(answer, -1);
            }
        });
        server.start();
    }

    /** The URL of a path, which starts with a slash. */
    String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + path;
    }

    /** Sets the status of the following responses. */
    void respondWith(int nextStatus) {
        status = nextStatus;
    }

    /** The requests so far, oldest first. */
    List<Delivery> deliveries() {
        return List.copyOf(deliveries);
    }

    /** Forgets the requests so far. */
    void clear() {
        deliveries.clear();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
