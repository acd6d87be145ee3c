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
package org.pinion.client.catalogue.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.client.catalogue.importing.ImportSource.Listing;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;

class PinningServiceSourceTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final String TOKEN = "very-secret-token";
    private static final String NODE = "/ip4/127.0.0.1/tcp/4001/p2p/" + PeerId.of(PrivateKey.generate(KeyType.ED25519));
    private static final String PAGE = """
            {"count": 2, "results": [
              {"requestid": "1", "created": "2025-01-02T01:00:00+01:00", "delegates": ["%s", "nonsense"],
               "pin": {"cid": "bafkqaaa", "name": "site", "meta": {"owner": "ada", "size": 3}}},
              {"requestid": "2", "created": "2025-01-01T00:00:00Z", "pin": {"cid": "broken", "name": null}}]}
            """.formatted(NODE);

    private final Queue<HttpHandler> responses = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Duration> pauses = new ArrayList<>();
    private final List<String> messages = new ArrayList<>();
    private final List<SourcePin> pins = new ArrayList<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    private volatile HttpHandler otherwise = response(200, "{\"count\":0,\"results\":null}");

    PinningServiceSourceTest() throws IOException {
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            Objects.requireNonNullElse(responses.poll(), otherwise).handle(exchange);
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static HttpHandler response(int status, String body, String... header) {
        return exchange -> {
            if (header.length > 0) {
                exchange.getResponseHeaders().add(header[0], header[1]);
            }
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        };
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/psa";
    }

    private void list(String address) throws IOException {
        SourceAccess access = new SourceAccess(address, TOKEN, "VARIABLE", Duration.ofSeconds(30), Map.of());
        Recorder recorder = new Recorder();
        try (ImportSource source = new PinningServiceSource(access, PinningServiceSource.STATES, recorder)) {
            source.list(recorder);
        }
    }

    @Test
    void pinsKeepTheirNamesAndMetadataAndGetTheDelegatesAsOrigins() throws IOException {
        responses.add(response(200, PAGE));

        list(url() + "/pins");

        assertThat(pins)
                .containsExactly(new SourcePin(
                        Cid.parse("bafkqaaa"),
                        SourcePin.Kind.RECURSIVE,
                        "site",
                        Map.of("owner", "ada", "size", "3"),
                        List.of(Multiaddr.parse(NODE))));
        assertThat(SourcePin.fromRow(pins.get(0).toRow())).isEqualTo(pins.get(0));
        assertThat(messages).startsWith("malformed broken");
        String first = "GET /psa/pins?limit=1000&status=queued,pinning,pinned,failed";
        assertThat(requests)
                .startsWith(first + " Bearer " + TOKEN, first + "&before=2025-01-01T00%3A00%3A01Z Bearer " + TOKEN);
    }

    @Test
    void aServiceThatCountsOnlyItsPageAndIgnoresTheCursorIsIncomplete() throws IOException {
        otherwise = response(200, PAGE);

        list(url());

        assertThat(pins).hasSize(1);
        assertThat(messages).last().asString().contains("listed 2 pins and may have more", "pin add --file");
    }

    @Test
    void aServiceThatAppliesOnlyOneStatusIsAskedForEach() throws IOException {
        HttpHandler empty = otherwise;
        HttpHandler pinned = response(200, """
                {"count": 1, "results": [
                  {"requestid": "1", "status": "pinned", "created": "2025-01-01T00:00:00Z", "pin": {"cid": "bafkqaaa"}}]}
                """);
        otherwise = exchange ->
                (exchange.getRequestURI().getQuery().endsWith("status=pinned") ? pinned : empty).handle(exchange);

        list(url());

        assertThat(pins).hasSize(1);
        assertThat(messages).isEmpty();
    }

    @Test
    void aMalformedTimeCostsNoPinButLeavesTheListUnconfirmed() throws IOException {
        responses.add(response(200, PAGE.replace("2025-01-02T01:00:00+01:00", "yesterday")));

        list(url());

        assertThat(pins).hasSize(1);
        assertThat(messages).hasSize(2).last().asString().contains("\"yesterday\" is not RFC 3339");
    }

    @Test
    void oneFailingRequestIsNoOutageButSeveralInARowAre() throws IOException {
        SourceAccess access = new SourceAccess(url(), TOKEN, "VARIABLE", Duration.ofSeconds(30), Map.of());
        try (SourceRequests source = new SourceRequests(access, "", new Recorder())) {
            responses.addAll(Collections.nCopies(4, response(504, "")));
            assertThatThrownBy(() -> source.send("GET", "/large")).hasMessageContaining("504");
            source.send("GET", "/small").close();

            requests.clear();
            otherwise = response(504, "");
            for (int i = 0; i < 10; i++) {
                assertThatThrownBy(() -> source.send("GET", "/small")).hasMessageContaining("504");
            }
            assertThat(requests).hasSize(12);
        }
    }

    @Test
    void aRateLimitIsWaitedOutAsTheServiceAsksOrElseWithBackoff() throws IOException {
        responses.add(response(429, "", "Retry-After", "7"));
        responses.add(response(429, "", "Retry-After", "Thu, 01 Jan 2026 00:00:30 GMT"));
        responses.add(response(429, ""));
        responses.add(response(429, ""));
        responses.add(response(200, PAGE));

        list(url());

        assertThat(pauses).map(Duration::toSeconds).containsExactly(7L, 30L, 2L, 4L);
        assertThat(pins).hasSize(1);
    }

    @Test
    void aRateLimitThatDoesNotEndFailsTheListing() {
        responses.addAll(Collections.nCopies(20, response(429, "slow down")));

        assertThatThrownBy(() -> list(url())).hasMessageEndingWith("status 429: slow down");
        assertThat(requests).hasSize(10);
    }

    @Test
    void aRetryAfterOfADayIsReportedInsteadOfWaitedFor() {
        responses.add(response(429, "", "Retry-After", "86400"));

        assertThatThrownBy(() -> list(url())).hasMessageContaining("retry after 86400 s");
        assertThat(pauses).isEmpty();
    }

    @Test
    void aTruncatedPageIsRequestedAgain() throws IOException {
        responses.add(response(200, PAGE.substring(0, 100)));
        responses.add(response(500, "oops"));
        responses.add(response(200, PAGE));

        list(url());

        assertThat(pins).hasSize(1);
    }

    @Test
    void aServiceThatDiesFailsTheListingAfterWhatItListed() {
        responses.add(response(200, PAGE));
        responses.addAll(Collections.nCopies(20, HttpExchange::close));

        assertThatThrownBy(() -> list(url())).hasMessageStartingWith("no response from " + url());
        assertThat(pins).hasSize(1);
        assertThat(pauses).hasSize(3);
    }

    @Test
    void aRedirectIsNotFollowed() {
        responses.add(response(307, "", "Location", url() + "/elsewhere/pins?limit=1000"));

        assertThatThrownBy(() -> list(url())).hasMessageContaining("a redirect to " + url() + "/elsewhere/pins.");
        assertThat(requests).hasSize(1);
    }

    @Test
    void noMessageContainsTheToken() {
        responses.add(response(401, "{\"error\":{\"reason\":\"UNAUTHORIZED\",\"details\":\"bad " + TOKEN + "\"}}"));

        assertThatThrownBy(() -> list(url())).hasMessageContaining("status 401: bad ***; check the token");
        assertThatThrownBy(() -> list(url().replace("//", "//user:" + TOKEN + "@")))
                .hasMessage("the URL must contain neither credentials nor a query");
    }

    @Test
    void anotherKindOfServerIsNotTakenForAnEmptyService() {
        responses.add(response(200, "{}"));

        assertThatThrownBy(() -> list(url())).hasMessageContaining("did not respond with a list of pins");
    }

    private final class Recorder implements ImportContext, Listing {
        @Override
        public Instant now() {
            return NOW;
        }

        @Override
        public void pause(Duration time) {
            pauses.add(time);
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void notice(String text) {
            assertThat(text).doesNotContain(TOKEN);
        }

        @Override
        public void pin(SourcePin pin) {
            pins.add(pin);
        }

        @Override
        public void malformed(String cid, String name, String reason) {
            messages.add("malformed " + cid + name);
        }

        @Override
        public void incomplete(String reason) {
            messages.add(reason);
        }
    }
}
