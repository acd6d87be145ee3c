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
package org.pinion.api.webui;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.common.http.Preconditions;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.Route.Access;

/** Serves the console's files, which hold nothing of the cluster, to anyone, and the list of views to users. Thread-safe. */
final class Pages {
    private static final String START = "index.html";

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "json", "application/json",
            "png", "image/png",
            "svg", "image/svg+xml",
            "webmanifest", "application/manifest+json");

    /**
     * Scripts and styles come only from this peer and are never inline, requests go only to this peer, and other sites cannot
     * frame the console. Previews use {@code blob:} URLs, because an image or a video element cannot send the user's token.
     */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:;"
                    + " media-src 'self' blob:;"
                    + " connect-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types 'none'";

    private final ConsoleFiles files;

    Pages(ConsoleFiles files) {
        this.files = files;
    }

    /** The last route also matches {@code /ui/api/NAME}, so these come after all others. */
    List<Route> routes() {
        return List.of(
                new Route("Views", "GET", "/ui/api/views", this::views),
                // The server redirects this path to /ui, but without a route it would ask for credentials first.
                new Route(
                        "ConsoleFolder",
                        "GET",
                        "/ui/",
                        Access.ANYONE,
                        exchange -> answer(exchange, ConsoleFiles.OWN, START)),
                new Route(
                        "Console", "GET", "/ui", Access.ANYONE, exchange -> answer(exchange, ConsoleFiles.OWN, START)),
                new Route(
                        "ConsoleFile",
                        "GET",
                        "/ui/{name}",
                        Access.ANYONE,
                        exchange -> answer(
                                exchange, ConsoleFiles.OWN, exchange.request().variable("name"))),
                new Route(
                        "ContributedFile",
                        "GET",
                        "/ui/{bundle}/{name}",
                        Access.ANYONE,
                        exchange -> answer(
                                exchange,
                                exchange.request().variable("bundle"),
                                exchange.request().variable("name"))));
    }

    /** Each descriptor is sent as a string, so that a malformed one costs only its own views. */
    private CompletionStage<Void> views(Exchange exchange) {
        List<String> owners = new ArrayList<>(files.contributors().keySet());
        owners.add(0, ConsoleFiles.OWN);
        List<Object> bundles = new ArrayList<>();
        for (String owner : owners) {
            try {
                ConsoleFiles.Content descriptor = files.find(owner, ConsoleFiles.DESCRIPTOR);
                String text = descriptor == null ? "[]" : new String(descriptor.plain(), StandardCharsets.UTF_8);
                bundles.add(PlainJson.object("name", owner, "descriptor", text));
            } catch (IOException e) {
                bundles.add(PlainJson.object("name", owner, "error", e.toString()));
            }
        }
        return ConsoleBodies.answer(exchange, Map.of("bundles", bundles));
    }

    private CompletionStage<Void> answer(Exchange exchange, String owner, String name) throws IOException {
        ConsoleFiles.Content page = files.find(owner, name);
        if (page == null) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND, "the console has no file " + (owner.isEmpty() ? name : owner + "/" + name));
        }
        exchange.header("ETag", page.tag())
                .header("Cache-Control", "no-cache")
                .header("Vary", "Accept-Encoding")
                .header("Content-Security-Policy", POLICY)
                .header("X-Content-Type-Options", "nosniff")
                .header("X-Frame-Options", "DENY")
                .header("Referrer-Policy", "no-referrer")
                .header("Cross-Origin-Opener-Policy", "same-origin")
                .header("Cross-Origin-Resource-Policy", "same-origin");
        if (new Preconditions(exchange.request().headers(), page.tag(), null).notModified()) {
            exchange.status(304);
            return CompletableFuture.completedFuture(null);
        }
        boolean packs = exchange.request().header("accept-encoding").orElse("").contains("gzip");
        byte[] body = packs ? page.packed() : page.plain();
        if (packs) {
            exchange.header("Content-Encoding", "gzip");
        }
        exchange.header("Content-Type", type(name)).header("Content-Length", Integer.toString(body.length));
        return exchange.write(ByteBuffer.wrap(body));
    }

    private static String type(String name) {
        return TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "application/octet-stream");
    }
}
