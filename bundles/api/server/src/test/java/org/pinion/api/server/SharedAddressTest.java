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
package org.pinion.api.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.api.server.Surroundings.get;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.Route.Access;
import org.pinion.spi.http.internal.BrowserApi;
import org.pinion.spi.http.internal.HttpListening;

/** Several APIs whose settings name the same address. */
class SharedAddressTest {
    private static final String FREE = "/ip4/127.0.0.1/tcp/0";
    private static final String ME =
            "Authorization: Basic " + Base64.getEncoder().encodeToString("me:secret".getBytes(UTF_8)) + "\r\n";

    @TempDir
    Path folder;

    private final Surroundings around = new Surroundings();
    private final HttpServers servers = new HttpServers(around.context(), around, around.access());

    @AfterEach
    void close() {
        servers.close();
    }

    /** Answers with its name. */
    private static class Named implements HttpApi {
        private final String name;
        private final List<Route> routes;
        private final CountDownLatch asked = new CountDownLatch(1);
        private final CountDownLatch go = new CountDownLatch(1);
        private volatile HttpSettings settings;

        Named(String name, HttpSettings settings, String... routes) {
            this.name = name;
            this.settings = settings;
            this.routes = Arrays.stream(routes)
                    .map(route -> route.split(" "))
                    .map(words -> new Route(
                            words[1],
                            words[0],
                            words[1],
                            words.length > 2 ? Access.valueOf(words[2]) : Access.USERS,
                            exchange -> words[1].endsWith("slow") ? slow(exchange) : answer(exchange, 200, words[1])))
                    .toList();
        }

        private CompletableFuture<Void> slow(Exchange exchange) throws InterruptedException {
            asked.countDown();
            go.await();
            return answer(exchange, 200, "slow");
        }

        private CompletableFuture<Void> answer(Exchange exchange, int status, String text) {
            exchange.status(status);
            return exchange.write(ByteBuffer.wrap((name + " " + text).getBytes(UTF_8)))
                    .toCompletableFuture();
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public HttpSettings settings() {
            return settings;
        }

        @Override
        public List<Route> routes() {
            return routes;
        }

        @Override
        public void fail(Exchange exchange, int status, String message) {
            answer(exchange, status, message);
        }
    }

    private static final class Pages extends Named implements BrowserApi {
        Pages(HttpSettings settings) {
            super("pages", settings, "GET /ui");
        }

        @Override
        public String startPath() {
            return "/ui";
        }
    }

    @Test
    void onlyABrowserIsSentFromTheRootToTheStartPage() throws IOException {
        String browser = "Accept: text/html,*/*;q=0.8\r\n";
        Multiaddr address = free();
        add(new Named("rest", at(address), "GET /id"));
        assertThat(Surroundings.get(address, "/", browser)).startsWith("HTTP/1.1 404");

        add(new Pages(at(address)));

        assertThat(Surroundings.get(address, "/", browser))
                .startsWith("HTTP/1.1 302")
                .contains("Location: ./ui\r\n");
        assertThat(Surroundings.get(address, "/", "Accept: */*\r\n"))
                .startsWith("HTTP/1.1 404")
                .contains("rest not found");
        assertThat(Surroundings.get(address, "/other", browser)).startsWith("HTTP/1.1 404");

        add(new Named("site", at(address), "GET /"));
        assertThat(Surroundings.get(address, "/", browser)).contains("site /");
    }

    /** Opens an API and gives its first address. */
    private Multiaddr add(HttpApi api) {
        servers.addApi(api);
        HttpListening listening = around.listening(api.name());
        assertThat(listening.failure()).isEmpty();
        return listening.addresses().get(0);
    }

    private static HttpSettings at(Multiaddr... addresses) {
        return EchoApi.settings(
                Arrays.stream(addresses).map(Multiaddr::toString).toArray(String[]::new));
    }

    private static Multiaddr free() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return Multiaddr.parse("/ip4/127.0.0.1/tcp/" + socket.getLocalPort());
        }
    }

    private static HttpSettings withUser(HttpSettings base) {
        return EchoApi.with(base, Optional.empty(), Map.of("me", "secret"), Optional.empty());
    }

    @Test
    void eachAnswersItsOwnRoutes() throws Exception {
        Path log = folder.resolve("console.log");
        Multiaddr address = add(new Named("rest", EchoApi.settings(FREE), "GET /pins/{cid}", "POST /webui/state"));
        HttpSettings same = EchoApi.with(at(address), Optional.empty(), Map.of(), Optional.of(log));
        assertThat(add(new Named("console", same, "GET /webui", "GET /webui/{file...}")))
                .isEqualTo(address);
        assertThat(get(address, "/pins/a")).endsWith("rest /pins/{cid}");
        assertThat(get(address, "/webui")).endsWith("console /webui");
        assertThat(get(address, "/webui/a/b")).endsWith("console /webui/{file...}");
        assertThat(get(address, "/pins/a/b")).startsWith("HTTP/1.1 404").endsWith("rest not found");
        assertThat(get(address, "/nothing")).startsWith("HTTP/1.1 404").endsWith("rest not found");
        assertThat(Surroundings.logWith(log, "GET /webui/a/b", "GET /webui HTTP"))
                .contains("GET /webui HTTP/1.1\" 200")
                .doesNotContain("/pins");
    }

    @Test
    void anApiIsReachedOnlyWhereItsSettingsSay() throws Exception {
        servers.addApi(new Named("rest", EchoApi.settings(FREE, FREE), "GET /id"));
        List<Multiaddr> both = around.listening("rest").addresses();
        add(new Named("metrics", EchoApi.settings(both.get(1).toString(), FREE), "GET /metrics"));
        List<Multiaddr> metrics = around.listening("metrics").addresses();
        assertThat(metrics).hasSize(2).contains(both.get(1)).doesNotContain(both.get(0));
        assertThat(get(both.get(0), "/metrics")).startsWith("HTTP/1.1 404");
        for (Multiaddr address : metrics) {
            assertThat(get(address, "/metrics")).endsWith("metrics /metrics");
            assertThat(get(address, "/id").endsWith("rest /id")).isEqualTo(both.contains(address));
        }
    }

    @Test
    void theAddressStaysAsLongAsOneOfThemIsThere() throws Exception {
        Named rest = new Named("rest", EchoApi.settings(FREE), "GET /id");
        Multiaddr address = add(rest);
        Named console = new Named("console", at(address), "GET /webui");
        add(console);
        servers.removeApi(rest);
        assertThat(get(address, "/webui")).endsWith("console /webui");
        assertThat(get(address, "/id")).startsWith("HTTP/1.1 503").endsWith("rest is not running");
        assertThat(get(address, "/nothing")).startsWith("HTTP/1.1 404");
        Named next = new Named("rest", at(address), "GET /id");
        add(next);
        assertThat(get(address, "/id")).endsWith("rest /id");
        servers.removeApi(console);
        assertThat(get(address, "/id")).endsWith("rest /id");
        assertThat(get(address, "/webui")).startsWith("HTTP/1.1 503");
        servers.removeApi(next);
        assertThatThrownBy(() -> get(address, "/id")).isInstanceOf(ConnectException.class);
        assertThat(around.services).isEmpty();
    }

    @Test
    void whoMovesLeavesTheOthersTheAddressAndEndsWhatIsOpen() throws Exception {
        Named rest = new Named("rest", EchoApi.settings(FREE), "GET /id");
        Multiaddr old = add(rest);
        Named console = new Named("console", at(old), "GET /webui", "GET /slow");
        add(console);
        try (Socket open = Surroundings.socket(old)) {
            open.getOutputStream().write("GET /slow HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
            console.asked.await();
            Multiaddr moved = free();
            rest.settings = at(moved);
            servers.apiChanged(rest);
            assertThat(get(moved, "/id")).endsWith("rest /id");
            assertThat(get(moved, "/webui")).startsWith("HTTP/1.1 404");
            assertThat(get(old, "/webui")).endsWith("console /webui");
            assertThat(get(old, "/id")).startsWith("HTTP/1.1 404");
            console.go.countDown();
            assertThat(new String(open.getInputStream().readAllBytes(), UTF_8)).contains("console slow");
        }
        console.settings =
                rest.settings = at(around.listening("rest").addresses().get(0));
        servers.apiChanged(console);
        assertThat(get(console.settings.listen().get(0), "/webui")).endsWith("console /webui");
        assertThatThrownBy(() -> get(old, "/webui")).isInstanceOf(ConnectException.class);
    }

    @Test
    void whoGoesLeavesTheOthersItsConnectionsUntilTheyEnd() throws Exception {
        Named rest = new Named("rest", EchoApi.settings(FREE), "GET /slow");
        Multiaddr address = add(rest);
        add(new Named("console", at(address), "GET /webui"));
        try (Socket open = Surroundings.socket(address);
                Socket kept = Surroundings.socket(address)) {
            open.getOutputStream().write("GET /slow HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8));
            rest.asked.await();
            CompletableFuture<Void> removed = CompletableFuture.runAsync(() -> servers.removeApi(rest));
            String answer;
            do {
                kept.getOutputStream().write("GET /webui HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8));
                answer = answer(kept, "\r\n0\r\n\r\n");
            } while (!answer.contains("Connection: close"));
            assertThat(answer).startsWith("HTTP/1.1 200").contains("console /webui");
            rest.go.countDown();
            removed.join();
        }
        assertThat(get(address, "/webui")).endsWith("console /webui");
    }

    /** Reads until a text comes, or the end. */
    private static String answer(Socket socket, String last) throws IOException {
        StringBuilder text = new StringBuilder();
        int next = socket.getInputStream().read();
        while (next >= 0) {
            text.append((char) next);
            next = text.toString().endsWith(last) ? -1 : socket.getInputStream().read();
        }
        return text.toString();
    }

    @Test
    void saysWhichRoutesOrSettingsDoNotGoTogether() throws Exception {
        Named rest = new Named("rest", EchoApi.settings(FREE), "GET /pins/{cid}");
        Multiaddr address = add(rest);
        Named other = new Named("other", at(address), "GET /pins/all");
        refuses(
                other,
                "listen " + address
                        + ": rest listens there and serves GET /pins/{cid} and GET /pins/all, as other does");
        servers.removeApi(other);
        refuses(
                new Named("closed", withUser(at(address)), "GET /closed"),
                "rest listens there with a different basic_auth_credentials; give closed the same");
        HttpSettings.Tls files = TestCertificate.of("localhost", "EC").write(folder);
        refuses(
                new Named(
                        "secure",
                        EchoApi.with(at(address), Optional.of(files), Map.of(), Optional.empty()),
                        "GET /secure"),
                "rest listens there with a different ssl_cert_file and ssl_key_file");
        assertThat(get(address, "/pins/a")).endsWith("rest /pins/{cid}");

        rest.settings = withUser(at(address));
        servers.apiChanged(rest);
        assertThat(around.listening("closed").failure()).isEmpty();
        assertThat(get(address, "/closed")).startsWith("HTTP/1.1 401");
        assertThat(get(address, "/closed", ME)).endsWith("closed /closed");
    }

    private void refuses(Named api, String reason) {
        servers.addApi(api);
        assertThat(around.listening(api.name()).addresses()).isEmpty();
        assertThat(around.listening(api.name()).failure().orElse("")).contains(reason);
        assertThat(servers.problems()).anyMatch(problem -> problem.text().contains(reason));
    }

    @Test
    void tellsWhenSettingsStopGoingTogetherAndKeepsEachApisOwnUsers() throws Exception {
        Named rest = new Named("rest", EchoApi.settings(FREE), "GET /id");
        Multiaddr address = add(rest);
        Named console = new Named("console", at(address), "GET /webui", "GET /webui/logo ANYONE");
        add(console);
        console.settings = withUser(at(address));
        servers.apiChanged(console);
        assertThat(around.listening("console").failure().orElse("")).contains("rest", "basic_auth_credentials");
        assertThat(get(address, "/webui")).startsWith("HTTP/1.1 401");
        assertThat(get(address, "/webui", ME)).endsWith("console /webui");
        assertThat(get(address, "/webui/logo")).endsWith("console /webui/logo");
        assertThat(get(address, "/id")).endsWith("rest /id");
        rest.settings = withUser(at(address));
        servers.apiChanged(rest);
        assertThat(around.listening("console").failure()).isEmpty();
        assertThat(get(address, "/id")).startsWith("HTTP/1.1 401");
    }

    @Test
    void namesTheApiThatHasThePortInAnotherWay() {
        Multiaddr address = add(new Named("rest", EchoApi.settings("/ip4/0.0.0.0/tcp/0"), "GET /id"));
        String port = address.value("tcp").orElseThrow();
        refuses(
                new Named("console", EchoApi.settings("/ip4/127.0.0.1/tcp/" + port), "GET /webui"),
                "rest of this peer listens at [/ip4/0.0.0.0/tcp/" + port + "]");
    }
}
