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
package org.pinion.webhooks;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.ProxyAuthenticationProtocolHandler;
import org.eclipse.jetty.client.RedirectProtocolHandler;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.client.WWWAuthenticationProtocolHandler;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.Versions;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.tls.SystemTrust;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends signed requests. Its threads start with the first request. Any thread; nothing blocks. */
final class WebhookClient implements AutoCloseable {
    /** The limit of a whole request, from the DNS lookup to the end of the response. */
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.webhooks");
    private static final String THREADS = "pinion-webhooks";
    private static final int MAX_RESPONSE_BYTES = 64 << 10;

    /** Targets may share a host, and a DNS lookup blocks a thread, so these limits cover all requests at once. */
    private static final int MAX_REQUESTS = 2 * Webhooks.MAX_TARGETS * TargetSender.CONCURRENT;

    private final InstantSource clock;
    private final Duration timeout;
    private @Nullable HttpClient client;

    /**
     * The result of one request.
     *
     * @param status the HTTP status; 0 if there was no response
     * @param error why it failed, without the URL and without the receiver's words; empty if it was accepted
     */
    record Outcome(int status, String error) {
        boolean accepted() {
            return error.isEmpty();
        }
    }

    WebhookClient(InstantSource clock, Duration timeout) {
        this.clock = clock;
        this.timeout = timeout;
    }

    /** Makes one attempt. The status decides, however the rest of the response ends. The future does not fail. */
    CompletableFuture<Outcome> send(WebhookTarget target, QueuedMessage message) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        long seconds = clock.instant().getEpochSecond();
        AtomicLong received = new AtomicLong();
        try {
            started()
                    .newRequest(target.url())
                    .method("POST")
                    .timeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .headers(headers -> headers.put("webhook-id", message.webhookId())
                            .put("webhook-timestamp", Long.toString(seconds))
                            .put("webhook-signature", target.signature(message.webhookId(), seconds, message.body())))
                    .body(new BytesRequestContent(
                            "application/json", message.body().getBytes(StandardCharsets.UTF_8)))
                    .onResponseContent((response, content) -> {
                        if (received.addAndGet(content.remaining()) > MAX_RESPONSE_BYTES) {
                            var unused = response.abort(new IOException("the response is too long"));
                        }
                    })
                    .send(result -> outcome.complete(outcome(result)));
        } catch (RuntimeException e) {
            outcome.complete(new Outcome(0, reason(e)));
        }
        return outcome;
    }

    private Outcome outcome(Result result) {
        int status = result.getResponse().getStatus();
        if (status < 200) {
            return new Outcome(0, reason(result.getFailure()));
        }
        String note = status / 100 == 3 ? "; redirects are not followed" : "";
        return new Outcome(status, status < 300 ? "" : "the receiver answered " + status + note);
    }

    private String reason(@Nullable Throwable failure) {
        if (failure instanceof TimeoutException || failure instanceof SocketTimeoutException) {
            return "no response within " + GoDuration.format(timeout);
        }
        if (failure instanceof UnknownHostException) {
            return "the host name does not resolve";
        }
        if (failure instanceof SSLException) {
            return "the TLS handshake failed; check the receiver's certificate and its name";
        }
        if (failure instanceof ConnectException || failure instanceof NoRouteToHostException) {
            return "the connection was refused, or the host is unreachable";
        }
        return failure instanceof ClusterException own
                ? own.getMessage()
                : "the connection ended without a valid HTTP response";
    }

    private synchronized HttpClient started() {
        if (client != null) {
            return client;
        }
        QueuedThreadPool threads = new QueuedThreadPool(MAX_REQUESTS, 1);
        threads.setName(THREADS);
        threads.setDaemon(true);
        threads.setReservedThreads(0);
        ClientConnector connector = new ClientConnector();
        connector.setSelectors(1);
        HttpClient fresh = new HttpClient(new HttpClientTransportOverHTTP(connector));
        fresh.setExecutor(threads);
        fresh.setScheduler(new ScheduledExecutorScheduler(THREADS + "-timer", true));
        fresh.setMaxConnectionsPerDestination(MAX_REQUESTS);
        fresh.setMaxResponseHeadersSize(MAX_RESPONSE_BYTES);
        fresh.setUserAgentField(new HttpField("User-Agent", Versions.AGENT));
        fresh.setFollowRedirects(false);
        fresh.setHttpCookieStore(new HttpCookieStore.Empty());
        try {
            SslContextFactory.Client tls = new SslContextFactory.Client();
            tls.setSslContext(SystemTrust.context(System.getenv()));
            connector.setSslContextFactory(tls);
            fresh.start();
        } catch (Exception e) { // as declared by the library
            throw new ClusterException(ErrorCode.INTERNAL, "the HTTP client did not start: " + e, e);
        }
        fresh.getContentDecoderFactories().clear();
        fresh.getProtocolHandlers().remove(RedirectProtocolHandler.NAME);
        fresh.getProtocolHandlers().remove(WWWAuthenticationProtocolHandler.NAME);
        fresh.getProtocolHandlers().remove(ProxyAuthenticationProtocolHandler.NAME);
        client = fresh;
        return fresh;
    }

    /** Ends all requests and threads. Another request starts them again. */
    @Override
    public synchronized void close() {
        HttpClient running = client;
        client = null;
        try {
            if (running != null) {
                running.stop();
            }
        } catch (Exception e) { // as declared by the library
            LOG.warn("the HTTP client for webhooks did not stop cleanly: {}", e.toString());
        }
    }
}
