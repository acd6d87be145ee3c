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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests to a server on loopback, which also plays the proxy. */
@Timeout(60)
class OutboundHttpTest {
    private static final OutboundRequest.Limits LIMITS = new OutboundRequest.Limits(Duration.ofSeconds(30), 5);
    private static final String HELLO = "200 OK\r\nContent-Length: 5\r\n\r\nhello";

    private final ServerSocket server = new ServerSocket(0, 16, InetAddress.getByName("127.0.0.1"));
    private final String address = "127.0.0.1:" + server.getLocalPort();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final OutboundHttp direct = new OutboundHttp(Map.of());
    private final OutboundRequest local = get("http://" + address + "/");

    OutboundHttpTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        server.close();
        threads.shutdownNow();
    }

    private static OutboundRequest get(String url) {
        return OutboundRequest.get(URI.create(url), LIMITS);
    }

    private CompletableFuture<String> send(OutboundHttp http, OutboundRequest request) {
        return http.sendAsync(
                request, threads, response -> new String(response.body().readAllBytes(), StandardCharsets.UTF_8));
    }

    private Socket accept() throws IOException {
        server.setSoTimeout(20_000);
        Socket socket = server.accept();
        socket.setSoTimeout(20_000);
        return socket;
    }

    /** Returns the head of the request. */
    private static String respond(Socket socket, String response) throws IOException {
        String head = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
        socket.getOutputStream().write(("HTTP/1.1 " + response).getBytes(StandardCharsets.UTF_8));
        return head;
    }

    private String respond(String response) throws IOException {
        try (Socket socket = accept()) {
            return respond(socket, response.replaceFirst("\r\n", "\r\nConnection: close\r\n"));
        }
    }

    @Test
    void onlyTheProxyGetsItsPassword() throws IOException {
        CompletableFuture<String> body = send(
                new OutboundHttp(Map.of("http_proxy", "http://me:word@" + address)), get("http://outside.invalid/a"));

        assertThat(respond("407 No\r\nProxy-Authenticate: Basic realm=\"a\"\r\n\r\n"))
                .startsWith("GET http://outside.invalid/a ");
        assertThat(respond("401 No\r\nWWW-Authenticate: Basic realm=\"a\"\r\n\r\nno"))
                .containsIgnoringCase("Proxy-Authorization: Basic bWU6d29yZA==");
        assertThat(body.join()).isEqualTo("no");
    }

    @Test
    void httpsIsTunnelled() throws IOException {
        CompletableFuture<String> body =
                send(new OutboundHttp(Map.of("HTTPS_PROXY", address)), get("https://outside.invalid/secret"));

        assertThat(respond("403 Forbidden\r\n\r\n"))
                .startsWith("CONNECT outside.invalid:443 ")
                .doesNotContain("secret");
        assertThatThrownBy(body::join).hasMessageContaining("403");
    }

    @Test
    void loopbackAndExemptHostsAreNotProxied() {
        EnvironmentProxies proxies = new EnvironmentProxies(
                Map.of("HTTP_PROXY", address, "no_proxy", "A.test, .b.test,c.test:81,10.0.0.0/9,[fd00::1]:80,"));
        Predicate<String> isDirect =
                host -> proxies.select(URI.create("http://" + host)).equals(List.of(Proxy.NO_PROXY));

        assertThat(List.of(
                        "localhost",
                        "x.localhost",
                        "127.0.0.9",
                        "[::1]",
                        "a.test",
                        "x_y.a.test",
                        "x.b.test",
                        "c.test:81",
                        "10.127.0.1",
                        "[fd00::1]"))
                .allMatch(isDirect);
        assertThat(List.of("xa.test", "b.test", "c.test", "d.test.", "10.128.0.1", "[fd00::1]:81"))
                .noneMatch(isDirect);
    }

    @Test
    void anUnusableProxyIsNamedWithoutItsPassword() {
        EnvironmentProxies proxies = new EnvironmentProxies(Map.of("HTTPS_PROXY", "socks5://me:hunter2@" + address));

        assertThatThrownBy(() -> proxies.select(URI.create("https://outside.invalid")))
                .hasMessageContaining("HTTPS_PROXY")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aConnectionIsReusedAndABodyMayHaveExactlyTheLimit() throws IOException {
        CompletableFuture<String> first = send(direct, local);
        try (Socket socket = accept()) {
            respond(socket, HELLO);
            assertThat(first.join()).isEqualTo("hello");
            CompletableFuture<String> second = send(direct, local);
            respond(socket, "200 OK\r\nContent-Length: 6\r\n\r\nhello!");
            assertThatThrownBy(second::join).hasMessageContaining("more than 5 bytes");
        }
    }

    @Test
    void aRedirectLosesTheHeaders() throws IOException {
        CompletableFuture<String> body =
                send(direct, local.withHeader("Authorization", "secret").followingRedirects());

        assertThat(respond("302 Found\r\nLocation: /next\r\n\r\n")).contains("secret");
        assertThat(respond(HELLO)).startsWith("GET /next ").doesNotContain("secret");
        assertThat(body.join()).isEqualTo("hello");
    }

    @Test
    void retryAfterIsSecondsOrADateAndIsCapped() throws IOException {
        Map<String, Integer> waits = Map.of(
                "7",
                7,
                "9".repeat(30),
                60,
                "-1",
                0,
                "soon",
                0,
                "Thu, 01 Jan 2026 00:00:30 GMT",
                30,
                "Wed, 01 Jan 2025 00:00:00 GMT",
                0);
        for (Map.Entry<String, Integer> wait : waits.entrySet()) {
            CompletableFuture<Duration> asked =
                    direct.sendAsync(local, threads, response -> response.retryAfter(Duration.ofMinutes(1)));
            respond("429 Slow\r\nDate: Thu, 01 Jan 2026 00:00:00 GMT\r\nRetry-After: " + wait.getKey() + "\r\n\r\n");
            assertThat(asked.join()).as(wait.getKey()).hasSeconds(wait.getValue());
        }
    }

    @Test
    @Tag("slow")
    void theDeadlineAndClosingEndAnUnfinishedHead() throws IOException {
        OutboundRequest.Limits brief =
                new OutboundRequest.Limits(LIMITS.connect(), LIMITS.idle(), Duration.ofSeconds(2), 5);
        CompletableFuture<String> late = send(direct, OutboundRequest.get(local.url(), brief));
        try (Socket socket = accept()) {
            respond(socket, "200");
            assertThatThrownBy(late::join).hasMessageContaining("no complete response within 2 s");
            assertThat(socket.getInputStream().read()).isNegative();
        }

        CompletableFuture<String> running = send(direct, local);
        direct.close();
        assertThat(running).isCancelled();
        assertThatThrownBy(() -> direct.send(local, OutboundResponse::status)).hasMessageContaining("cancelled");
    }
}
