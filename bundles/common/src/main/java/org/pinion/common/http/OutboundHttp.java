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
package org.pinion.common.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.tls.SystemTrust;

/**
 * Sends requests to outside servers, with the machine's {@linkplain SystemTrust certificate authorities} and {@linkplain
 * EnvironmentProxies proxies}. It has no threads of its own, and sets TLS up on first use. A request may be repeated once if its
 * connection ends before the response. Thread-safe.
 */
public final class OutboundHttp implements AutoCloseable {
    private static final int MAX_REDIRECTS = 10;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    private final Map<String, String> environment;
    private final Set<CompletableFuture<?>> running = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    // Java reuses a connection only with the same socket factory and authenticator. Guarded by this.
    private @Nullable SSLSocketFactory tls;
    private @Nullable EnvironmentProxies proxies;

    /**
     * Takes what the caller needs from a response with any status. The rest of the body is discarded.
     *
     * @param <T> the result
     */
    @FunctionalInterface
    public interface ResponseReader<T> {
        /** Runs on the thread of the request, and may block. */
        T read(OutboundResponse response) throws IOException;
    }

    /** A client that is configured by environment variables, usually {@link System#getenv()}. */
    public OutboundHttp(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Sends a request on the calling thread. Java cannot abort a DNS lookup, a connection attempt or a read of the body, so the total
     * timeout and {@link #close} take effect when those return.
     *
     * @throws IOException if there is no complete response; a {@link SocketTimeoutException} after a timeout
     */
    public <T> T send(OutboundRequest request, ResponseReader<T> reader) throws IOException {
        try {
            return sendAsync(request, Runnable::run, reader).join();
        } catch (CancellationException e) {
            throw new IOException("the request was cancelled", e);
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /**
     * Sends a request on an executor that may block. The future fails as {@link #send} does, at the total timeout at the latest, and
     * cancelling it aborts the request. Its completions must not block.
     */
    public <T> CompletableFuture<T> sendAsync(OutboundRequest request, Executor executor, ResponseReader<T> reader) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Duration total = request.limits().total();
        CompletableFuture<Boolean> deadline = ThreadClock.current().orTimeout(new CompletableFuture<>(), total);
        deadline.exceptionally(late -> result.completeExceptionally(
                new SocketTimeoutException("no complete response within " + total.toSeconds() + " s")));
        running.add(result);
        result.whenComplete((value, failure) -> {
            running.remove(result);
            deadline.complete(true);
        });
        if (closed) {
            result.cancel(true);
        }
        try {
            executor.execute(() -> {
                try {
                    result.complete(exchange(request, reader, result));
                } catch (IOException | RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(
                    new ClusterException(ErrorCode.UNAVAILABLE, "too many HTTP requests are running", e));
        }
        return result;
    }

    private <T> T exchange(OutboundRequest first, ResponseReader<T> reader, CompletableFuture<?> result)
            throws IOException {
        OutboundRequest request = first;
        for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
            HttpURLConnection connection = open(request);
            try {
                OutboundResponse response = awaitHead(connection, request, result);
                try {
                    String location = response.header("Location");
                    if (!first.followsRedirects() || !REDIRECTS.contains(response.status()) || location.isEmpty()) {
                        return reader.read(response);
                    }
                    request = OutboundRequest.get(redirect(request.url(), location), first.limits());
                } finally {
                    // This hands a reusable connection to Java's pool, where disconnect leaves it.
                    response.body().close();
                }
            } finally {
                connection.disconnect();
            }
        }
        throw new IOException("more than " + MAX_REDIRECTS + " redirects");
    }

    private static URI redirect(URI from, String location) throws IOException {
        try {
            return from.resolve(new URI(location));
        } catch (URISyntaxException e) {
            throw new IOException("the URL of a redirect is malformed: " + e.getReason(), e);
        }
    }

    /** The idle timeout alone would not end a head that arrives byte by byte. */
    private static OutboundResponse awaitHead(
            HttpURLConnection connection, OutboundRequest request, CompletableFuture<?> result) throws IOException {
        AtomicBoolean waiting = new AtomicBoolean(true);
        result.whenComplete((value, failure) -> {
            if (waiting.get()) {
                // Closing a TLS socket can block, and this may be the thread that runs all timeouts.
                CompletableFuture.runAsync(connection::disconnect);
            }
        });
        try {
            byte[] body = request.body();
            connection.setDoOutput(body.length > 0);
            if (!result.isDone()) {
                connection.connect();
            }
            if (result.isDone()) {
                throw new InterruptedIOException("the request was aborted");
            }
            if (body.length > 0) {
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(body);
                }
            }
            return new OutboundResponse(connection, request.limits().maxBytes(), result::isDone);
        } finally {
            waiting.set(false);
        }
    }

    private HttpURLConnection open(OutboundRequest request) throws IOException {
        if (!String.valueOf(request.url().getScheme()).matches("(?i)https?")) {
            throw new IOException("only http and https are possible");
        }
        HttpURLConnection connection = (HttpURLConnection) request.url().toURL().openConnection(route(request.url()));
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls());
        }
        proxies().authenticator().ifPresent(connection::setAuthenticator);
        connection.setConnectTimeout(Math.toIntExact(request.limits().connect().toMillis()));
        connection.setReadTimeout(Math.toIntExact(request.limits().idle().toMillis()));
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        connection.setRequestMethod(request.method());
        connection.setRequestProperty("User-Agent", Versions.AGENT);
        request.headers().forEach(connection::setRequestProperty);
        return connection;
    }

    /**
     * Kubo's gateway redirects from {@code localhost} to a subdomain of it. Such names mean loopback (RFC 6761, section 6.3), but Java
     * leaves them to the system's resolver, which often does not know them. Using {@code localhost} as the proxy connects there and
     * keeps the subdomain in the Host header.
     */
    private Proxy route(URI address) throws IOException {
        URL url = address.toURL();
        if (url.getProtocol().equals("http")
                && url.getHost().toLowerCase(Locale.ROOT).endsWith(".localhost")) {
            return new Proxy(
                    Proxy.Type.HTTP,
                    new InetSocketAddress("localhost", url.getPort() < 0 ? url.getDefaultPort() : url.getPort()));
        }
        try {
            return proxies().select(address).get(0);
        } catch (ClusterException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private synchronized EnvironmentProxies proxies() {
        if (proxies == null) {
            proxies = new EnvironmentProxies(environment);
        }
        return proxies;
    }

    private synchronized SSLSocketFactory tls() throws IOException {
        if (tls == null) {
            try {
                tls = SystemTrust.context(environment).getSocketFactory();
            } catch (GeneralSecurityException e) {
                throw new IOException("the trusted certificate authorities cannot be read: " + e.getMessage(), e);
            }
        }
        return tls;
    }

    /** Cancels the running requests and all later ones. Never blocks. */
    @Override
    public void close() {
        closed = true;
        running.forEach(request -> request.cancel(true));
    }
}
