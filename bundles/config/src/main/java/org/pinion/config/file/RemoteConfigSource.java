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
package org.pinion.config.file;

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

/** Fetches the configuration from the URL in the {@code source} key of service.json, with limits on time and size. */
public final class RemoteConfigSource {
    private static final int CONNECT_MILLIS = 30_000;
    private static final int READ_MILLIS = 60_000;
    private static final int PIECE_BYTES = 1 << 16;

    private static final int MAX_REDIRECTS = 10;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    /** The status codes of a gateway that is overloaded or cannot find the content yet. */
    private static final Set<Integer> TEMPORARY = Set.of(429, 502, 503, 504);

    private final Duration timeout;

    /** @param timeout the timeout for the whole download */
    RemoteConfigSource(Duration timeout) {
        this.timeout = timeout;
    }

    /** The source is unreachable or temporarily unavailable; a later attempt may succeed. */
    public static final class SourceUnavailableException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        public SourceUnavailableException(String source, String reason, @Nullable Exception cause) {
            super("could not fetch configuration from source: " + source + ": " + reason, cause);
        }
    }

    /**
     * Downloads the text at a URL.
     *
     * @throws SourceUnavailableException if the source is unavailable now
     * @throws IllegalArgumentException if the response is unusable
     */
    String text(String source) {
        AtomicBoolean cancelled = new AtomicBoolean();
        CompletableFuture<String> text = CompletableFuture.supplyAsync(() -> fetch(source, cancelled::get));
        try {
            return text.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new SourceUnavailableException(
                    source, "no complete response within " + timeout.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SourceUnavailableException(source, "interrupted", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e.getCause());
        } finally {
            cancelled.set(true);
        }
    }

    private static String fetch(String source, BooleanSupplier cancelled) {
        URI address = URI.create(source);
        if (source.startsWith("/")) {
            throw new SourceUnavailableException(source, "only ipfs-cluster-follow can fetch an IPFS path", null);
        }
        try {
            for (int i = 0; i < MAX_REDIRECTS; i++) {
                HttpURLConnection http = open(address);
                try {
                    int status = http.getResponseCode();
                    String next = http.getHeaderField("Location");
                    if (!REDIRECTS.contains(status) || next == null) {
                        return body(source, status, bytes(http, status, cancelled));
                    }
                    address = address.resolve(next);
                } finally {
                    http.disconnect();
                }
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new SourceUnavailableException(source, String.valueOf(e.getMessage()), e);
        }
        throw new SourceUnavailableException(source, "more than " + MAX_REDIRECTS + " redirects", null);
    }

    private static HttpURLConnection open(URI address) throws IOException, GeneralSecurityException {
        if (!(connect(address) instanceof HttpURLConnection http)) {
            throw new IOException("only http and https are possible");
        }
        if (http instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(SystemTrust.context(System.getenv()).getSocketFactory());
        }
        http.setInstanceFollowRedirects(false); // HttpURLConnection does not follow redirects from http to https.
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

    private static byte[] bytes(HttpURLConnection http, int status, BooleanSupplier cancelled) throws IOException {
        try (InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream()) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            byte[] piece = new byte[PIECE_BYTES];
            int count = in == null ? -1 : in.read(piece);
            while (count >= 0 && body.size() <= ServiceFile.MAX_BYTES && !cancelled.getAsBoolean()) {
                body.write(piece, 0, count);
                count = in.read(piece);
            }
            long length = http.getContentLengthLong();
            if (in != null && count < 0 && body.size() < length) {
                throw new IOException("the response ended after " + body.size() + " of " + length + " bytes");
            }
            return body.toByteArray();
        }
    }

    private static String body(String source, int status, byte[] body) {
        if (status >= 300) {
            String text = new String(body, 0, Math.min(body.length, 1000), StandardCharsets.UTF_8);
            String reason = "unsuccessful request (" + status + "): " + text.strip();
            throw TEMPORARY.contains(status)
                    ? new SourceUnavailableException(source, reason, null)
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
