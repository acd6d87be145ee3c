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
package org.pinion.observations.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;

/** {@code GET /metrics}, where the reference has it. */
final class MetricsApi implements HttpApi {
    private static final String NO_PROFILER =
            "404 page not found: /debug belongs to programs in Go; for this one use jcmd, or kill -QUIT for its threads\n";

    private final HttpSettings settings;
    private final Supplier<AccessSettings> access;
    private final Exposition exposition;

    MetricsApi(HttpSettings settings, Supplier<AccessSettings> access, Exposition exposition) {
        this.access = access;
        this.settings = settings;
        this.exposition = exposition;
    }

    @Override
    public String name() {
        return "metrics";
    }

    @Override
    public HttpSettings settings() {
        return settings;
    }

    @Override
    public AccessSettings access() {
        return access.get();
    }

    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        return Requirement.unscoped(Permission.READ);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                new Route("Metrics", "GET", "/metrics", this::metrics),
                new Route("Debug", "GET", "/debug/{path...}", exchange -> send(exchange, 404, NO_PROFILER)));
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        send(exchange, status, status == 404 ? "404 page not found: metrics are at /metrics\n" : message + "\n");
    }

    private CompletionStage<Void> metrics(Exchange exchange) {
        Exposition.Page page =
                exposition.page(exchange.request().header("accept").orElse(""));
        return send(exchange, 200, page.contentType(), page.text());
    }

    private static CompletionStage<Void> send(Exchange exchange, int status, String text) {
        return send(exchange, status, "text/plain; charset=utf-8", text.getBytes(UTF_8));
    }

    private static CompletionStage<Void> send(Exchange exchange, int status, String type, byte[] body) {
        exchange.status(status).header("Content-Type", type).header("Content-Length", Integer.toString(body.length));
        return exchange.write(ByteBuffer.wrap(body));
    }
}
