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
package org.pinion.config;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.config.TextFile;
import org.pinion.spi.tls.SystemTrust;

/** Fetches the configuration that the {@code source} of a file names, which may take so long and be so large only. */
final class WebSource {
    private static final int CONNECT_MILLIS = 30_000;
    private static final int READ_MILLIS = 60_000;
    private static final int PIECE_BYTES = 1 << 16;

    private static final int MAX_REDIRECTS = 10;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    /** What a gateway responds while it is overloaded or cannot find the content yet. */
    private static final Set<Integer> TEMPORARY = Set.of(429, 502, 503, 504);

    private final Duration atMost;

    /** @param atMost how long it may take until all of it is here */
    WebSource(Duration atMost) {
        this.atMost = atMost;
    }

    /** Nothing was heard from the source; it may be there again later. */
    static final class SourceAwayException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        SourceAwayException(String source, String reason, @Nullable Exception cause) {
            super("could not fetch configuration from source: " + source + ": " + reason, cause);
        }
    }

    /**
     * The text behind an address.
     *
     * @throws SourceAwayException if it cannot be had now
     * @throws IllegalArgumentException if the answer is none that can be used
     */
    String text(String source) {
        AtomicBoolean calledOff = new AtomicBoolean();
        CompletableFuture<String> text = CompletableFuture.supplyAsync(() -> fetch(source, calledOff::get));
        try {
            return text.get(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new SourceAwayException(source, "no whole answer within " + atMost.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SourceAwayException(source, "interrupted", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e.getCause());
        } finally {
            calledOff.set(true);
        }
    }

    private static String fetch(String source, BooleanSupplier calledOff) {
        URI address = URI.create(source);
        try {
            for (int i = 0; i < MAX_REDIRECTS; i++) {
                HttpURLConnection http = open(address);
                try {
                    int status = http.getResponseCode();
                    String next = http.getHeaderField("Location");
                    if (!REDIRECTS.contains(status) || next == null) {
                        return body(source, status, bytes(http, status, calledOff));
                    }
                    address = address.resolve(next);
                } finally {
                    http.disconnect();
                }
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new SourceAwayException(source, String.valueOf(e.getMessage()), e);
        }
        throw new SourceAwayException(source, "more than " + MAX_REDIRECTS + " redirects", null);
    }

    private static HttpURLConnection open(URI address) throws IOException, GeneralSecurityException {
        if (!(connect(address) instanceof HttpURLConnection http)) {
            throw new IOException("only http and https are possible");
        }
        if (http instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(SystemTrust.context(System.getenv()).getSocketFactory());
        }
        http.setInstanceFollowRedirects(false); // Java's way stops where http leads to https
        http.setConnectTimeout(CONNECT_MILLIS);
        http.setReadTimeout(READ_MILLIS);
        return http;
    }

    /**
     * Kubo's gateway redirects from {@code localhost} to a subdomain of it. Such names mean loopback (RFC 6761, section 6.3), but
     * Java leaves them to the system's resolver, which often does not know them. Using {@code localhost} as the proxy connects
     * there and keeps the subdomain in the Host header.
     */
    private static URLConnection connect(URI address) throws IOException {
        URL url = address.toURL();
        if (!url.getProtocol().equals("http")
                || !url.getHost().toLowerCase(Locale.ROOT).endsWith(".localhost")) {
            return url.openConnection();
        }
        int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
        return url.openConnection(new Proxy(Proxy.Type.HTTP, new InetSocketAddress("localhost", port)));
    }

    private static byte[] bytes(HttpURLConnection http, int status, BooleanSupplier calledOff) throws IOException {
        try (InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream()) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            byte[] piece = new byte[PIECE_BYTES];
            int count = in == null ? -1 : in.read(piece);
            while (count >= 0 && body.size() <= ServiceFile.MAX_BYTES && !calledOff.getAsBoolean()) {
                body.write(piece, 0, count);
                count = in.read(piece);
            }
            long length = http.getContentLengthLong();
            if (in != null && count < 0 && body.size() < length) {
                throw new IOException("the answer broke off after " + body.size() + " of " + length + " bytes");
            }
            return body.toByteArray();
        }
    }

    private static String body(String source, int status, byte[] body) {
        if (status >= 300) {
            String text = new String(body, 0, Math.min(body.length, 1000), StandardCharsets.UTF_8);
            String reason = "unsuccessful request (" + status + "): " + text.strip();
            throw TEMPORARY.contains(status)
                    ? new SourceAwayException(source, reason, null)
                    : new IllegalArgumentException(reason);
        }
        if (body.length > ServiceFile.MAX_BYTES) {
            throw new IllegalArgumentException(source + ": larger than " + ServiceFile.MAX_BYTES + " bytes");
        }
        try {
            return TextFile.decode(body);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(source + ": " + e.getMessage(), e);
        }
    }
}
