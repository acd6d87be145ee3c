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

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.Route.Access;

/** The console's files, for anyone: they are the same in every peer and know nothing of it. Any thread. */
final class Pages {
    /**
     * Framework property with a folder to serve the files from, read for every request: for people who change the console
     * while a peer runs.
     */
    private static final String FOLDER = "pinion.webui.folder";

    private static final String START = "index.html";
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]*\\.[a-z0-9]+");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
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

    private final Source source;
    private final Map<String, Page> kept = new ConcurrentHashMap<>();

    /** Where files come from. */
    interface Source {
        /** A file, or null if there is none of that name. */
        byte @Nullable [] read(String name) throws IOException;

        /** Whether it may be another one the next time. */
        boolean changes();
    }

    private record Page(byte[] plain, byte[] packed, String tag) {}

    Pages(Source source) {
        this.source = source;
    }

    /** The bundle's own files, or those of the folder that the framework names. */
    static Source source(BundleContext context) {
        String folder = context.getProperty(FOLDER);
        return folder == null || folder.isEmpty() ? new Own() : new Folder(Path.of(folder));
    }

    private static final class Own implements Source {
        @Override
        public byte @Nullable [] read(String name) throws IOException {
            try (InputStream in = Pages.class.getResourceAsStream("pages/" + name)) {
                return in == null ? null : in.readAllBytes();
            }
        }

        @Override
        public boolean changes() {
            return false;
        }
    }

    private record Folder(Path folder) implements Source {
        @Override
        public byte @Nullable [] read(String name) throws IOException {
            Path file = folder.resolve(name);
            return Files.isRegularFile(file) ? Files.readAllBytes(file) : null;
        }

        @Override
        public boolean changes() {
            return true;
        }
    }

    List<Route> routes() {
        return List.of(
                new Route("Console", "GET", "/ui", Access.ANYONE, exchange -> answer(exchange, START)),
                new Route(
                        "ConsoleFile",
                        "GET",
                        "/ui/{name}",
                        Access.ANYONE,
                        exchange -> answer(exchange, exchange.request().variable("name"))));
    }

    private CompletionStage<Void> answer(Exchange exchange, String name) {
        Page page = find(name);
        if (page == null) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "the console has no file " + name);
        }
        exchange.header("ETag", page.tag)
                .header("Cache-Control", "no-cache")
                .header("Vary", "Accept-Encoding")
                .header("Content-Security-Policy", POLICY)
                .header("X-Content-Type-Options", "nosniff")
                .header("X-Frame-Options", "DENY")
                .header("Referrer-Policy", "no-referrer")
                .header("Cross-Origin-Opener-Policy", "same-origin")
                .header("Cross-Origin-Resource-Policy", "same-origin");
        if (exchange.request().header("if-none-match").filter(page.tag::equals).isPresent()) {
            exchange.status(304);
            return CompletableFuture.completedFuture(null);
        }
        boolean packs = exchange.request().header("accept-encoding").orElse("").contains("gzip");
        byte[] body = packs ? page.packed : page.plain;
        if (packs) {
            exchange.header("Content-Encoding", "gzip");
        }
        exchange.header("Content-Type", type(name)).header("Content-Length", Integer.toString(body.length));
        return exchange.write(ByteBuffer.wrap(body));
    }

    private static String type(String name) {
        return TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "application/octet-stream");
    }

    private @Nullable Page find(String name) {
        Page page = kept.get(name);
        if (page != null || !NAME.matcher(name).matches()) {
            return page;
        }
        try {
            byte[] bytes = source.read(name);
            if (bytes == null) {
                return null;
            }
            page = new Page(bytes, pack(bytes), tag(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!source.changes()) {
            kept.put(name, page);
        }
        return page;
    }

    private static byte[] pack(byte[] bytes) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(bytes);
        }
        return packed.toByteArray();
    }

    private static String tag(byte[] bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        return "W/\"" + Long.toHexString(sum.getValue()) + '-' + Integer.toHexString(bytes.length) + '"';
    }
}
