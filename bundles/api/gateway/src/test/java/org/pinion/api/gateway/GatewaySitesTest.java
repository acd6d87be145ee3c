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
package org.pinion.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.RunningNode.link;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.RawResponse;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.state.internal.PinState;

/** Sites under their own hosts, with bad input. */
class GatewaySitesTest {
    @RegisterExtension
    static final RunningNode node = RunningNode.withRpcApi();

    private static Cid site;
    private static int port;

    @BeforeAll
    static void open() throws ReflectiveOperationException {
        site = withRules("""
                /old /new
                /posts/:year/:slug /a/:slug?year=:year&from=old 302
                /strip/* /:splat/end
                /app/* /index.html 200
                /up /../../index.html 200
                /gone /404.html 410
                """);
        node.services()
                .put(
                        ClusterNames.class,
                        name -> Optional.of(new ClusterNames.Target(
                                        "name.example", "/ipfs/" + site, Duration.ofSeconds(77)))
                                .filter(target -> name.equals("blog")));
        port = node.openGateway(Map.of(
                "subdomain.hosts",
                new String[] {"gw.example"},
                "sites",
                "{\"Blog.example\":\"blog\",\"new.example\":\"draft\",\"sub.example\":\"/ipfs/" + site + "/sub\"}"));
    }

    private static Cid withRules(String rules) {
        return node.putDirectory(
                link("404.html", node.putFile("lost")),
                link("_redirects", node.putFile(rules)),
                link("index.html", node.putFile("home")),
                link("sub", node.putDirectory(link("a.txt", node.putFile("below")))));
    }

    private static RawResponse get(String host, String path, String... headers) throws IOException {
        return RawResponse.get(port, host, path, headers);
    }

    @Test
    void aListedHostServesItsNameForItsTtlAndNothingElse() throws IOException {
        RawResponse home = get("BLOG.example.:8080", "/");

        assertThat(home.body()).isEqualTo("home");
        assertThat(home.header("Cache-Control")).isEqualTo("public, max-age=77");
        assertThat(get("blog.example", "/sub").header("Cache-Control")).isEqualTo("public, max-age=77");
        assertThat(get("blog.example", "/ipfs/" + site + "/").status()).isEqualTo(404);
        assertThat(get("new.example", "/").body()).contains("not been published");
        assertThat(get("sub.example", "/a.txt").body()).isEqualTo("below");
        assertThat(get("sub.example", "/%2e%2e/index.html").status()).isEqualTo(400);
    }

    @Test
    void onlyAListedHostRedirectsToSubdomains() throws IOException {
        String path = "/ipfs/" + site + "/sub/a.txt";

        assertThat(get(site + ".ipfs.localhost:1", "/sub/a.txt").body()).isEqualTo("below");
        assertThat(get("localhost", path).body()).isEqualTo("below");
        assertThat(get("gw.example:81", path + "?x=1").header("Location"))
                .isEqualTo("http://" + site + ".ipfs.gw.example:81/sub/a.txt?x=1");
        assertThat(get("gw.example", path + "?format=raw").body()).isEqualTo("below");
        assertThat(get("blog-example.ipns.gw.example", "/").body()).isEqualTo("home");

        RawResponse proxied = get(
                "inner", "/ipns/my-site.example/", "X-Forwarded-Host: gw.example, inner", "X-Forwarded-Proto: https");
        assertThat(proxied.header("Location")).isEqualTo("https://my--site-example.ipns.gw.example/");
        assertThat(proxied.header("Vary")).contains("X-Forwarded-Host");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a/b",
                "a@gw.example",
                "gw.example:1x",
                "gw.example:99999",
                "a..b",
                "<b>",
                "x.ipfs.localhost",
                "a.b.ipfs.localhost"
            })
    void aMalformedHostIsRefused(String host) throws IOException {
        assertThat(get(host, "/").status()).isEqualTo(400);
        assertThat(get("localhost", "/", "X-Forwarded-Host: " + host).status()).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /old/                     | 301 | /new
            /posts/2024/a%20b?from=me | 302 | /a/a%20b?year=2024&from=me
            /strip                    | 301 | /end
            /strip/%5Chost%0d%0a      | 301 | /%5Chost%0D%0A/end
            /app/x/y                  | 200 | home
            /up                       | 200 | home
            /gone                     | 410 | lost
            """)
    void rulesApplyToMissingPathsOfAnOriginOnly(String path, int status, String result) throws IOException {
        RawResponse response = get("blog.example", path);

        assertThat(response.status()).isEqualTo(status);
        assertThat(status / 100 == 3 ? response.header("Location") : response.body())
                .isEqualTo(result);
        assertThat(get("localhost", "/ipfs/" + site + path).status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a", "a /b", "/a b", "/a /b 301!", "/a /b 500", "/*/a /b", "/:a/:a /b", "/a javascript:x"})
    void aBrokenRuleIsReportedWithItsLineAndSparesExistingFiles(String rule) throws IOException {
        String host = withRules("\uFEFF# first\r\n" + rule) + ".ipfs.localhost";

        assertThat(get(host, "/none").status()).isEqualTo(500);
        assertThat(get(host, "/none").body()).contains("_redirects: line 2");
        assertThat(get(host, "/").body()).isEqualTo("home");
    }

    @Test
    void aProxyClientSendsItsRequestOnTheConnectionOfItsConnect() throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write(("CONNECT blog.example:80 HTTP/1.1\r\nHost: blog.example:80\r\n\r\n"
                                    + "GET / HTTP/1.1\r\nHost: blog.example\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            String[] parts =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).split("\r\n\r\n", -1);

            assertThat(parts).hasSize(3).endsWith("home");
            assertThat(parts[1]).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void anInvalidSiteIsRefusedWithItsName() {
        assertThatThrownBy(() -> node.openGateway(Map.of("sites", "{\"https://a.example\":\"blog\"}")))
                .rootCause()
                .hasMessageContaining("\"https://a.example\" must be a host name");
    }

    @Test
    void theFormerLimitOfRequestsHasNoEffectAndTheLocalScopeFetchesNothing() throws Exception {
        int single = node.openGateway(Map.of("max.concurrent.requests", 1));
        String missing = "/ipfs/" + RunningNode.NOBODY_HAS;
        Callable<Integer> waiting =
                () -> RawResponse.get(single, "localhost", missing).status();
        FutureTask<Integer> first = new FutureTask<>(waiting);
        new Thread(first).start();

        assertThat(List.of(waiting.call(), first.get())).containsExactly(504, 504);
        int local = node.openGateway(Map.of("scope", "local"));
        assertThat(RawResponse.get(local, "localhost", missing).status()).isEqualTo(404);
        assertThat(RawResponse.get(local, "localhost", "/ipfs/" + site + "/").body())
                .isEqualTo("home");
    }

    @Test
    void theCacheKeepsTheLatestBlocksUpToItsSize() {
        BlockCache cache = new BlockCache();
        cache.setLimit(2500);
        List<Cid> cids = Stream.of("a", "b", "c").map(node::putFile).toList();
        cids.forEach(cid -> cache.put(cid, new byte[1000]));

        assertThat(cids).filteredOn(cid -> cache.get(cid) != null).isEqualTo(cids.subList(1, 3));
    }

    @ParameterizedTest
    @CsvSource({"cluster,412", "local,200", "all,200"})
    void aProbeOfTheCacheGets200Or412WithoutARedirect(String scope, int ifStored) throws Exception {
        node.services().put(PinState.class, new TrackerFakes.State());
        int gateway = node.openGateway(Map.of("scope", scope, "subdomain.hosts", new String[] {"gw.example"}));
        assertThat(probe(gateway, Cid.v0(node.putDirectory().multihash()))).isEqualTo(ifStored);
        assertThat(probe(gateway, Cid.parse(RunningNode.NOBODY_HAS))).isEqualTo(412);
    }

    private static int probe(int gateway, Cid cid) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway + "/ipfs/" + cid))
                .method("HEAD", HttpRequest.BodyPublishers.noBody())
                .header("Cache-Control", "only-if-cached")
                .header("X-Forwarded-Host", "gw.example")
                .timeout(Duration.ofSeconds(60))
                .build();
        return RunningNode.CLIENT
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
