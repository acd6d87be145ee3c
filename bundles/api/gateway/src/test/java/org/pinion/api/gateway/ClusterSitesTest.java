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

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.api.common.KuboCodecs;
import org.pinion.common.site.RedirectRules;
import org.pinion.common.site.SiteFiles;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.RawResponse;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.IpnsRouting;
import org.pinion.spi.names.SiteOptions;
import org.pinion.spi.privacy.Privacy;
import org.pinion.toolkit.guard.Guard;

/**
 * The hosts of the cluster's names. A site is written as its paths: a file contains its own path, and {@code name>target} is a
 * symbolic link. A response is written as its status and then its location or its body.
 */
@Tag("slow")
class ClusterSitesTest {
    @RegisterExtension
    static final RunningNode NODE = RunningNode.withRpcApi();

    private static final String HOST = "site.example";
    private static final Duration TTL = Duration.ofSeconds(77);
    private static final PrivateKey KEY = PrivateKey.generate(KeyType.ED25519);
    private static final PrivateKey FOREIGN_KEY = PrivateKey.generate(KeyType.ED25519);
    private static final String NAME = IpnsNames.text(PeerId.of(KEY));
    private static final String PAGES = "index.html 404.html about.html blog.html blog/first.html docs/index.html";
    private static final Map<String, String> SHAPES = Map.of(
            "next",
                    "index.html 404.html about.html about.txt about/__next._tree.txt blog.html blog/first.html _next/static/[slug]/a.js",
            "sveltekit", "index.html 404.html blog.html blog/first.html blog/first/__data.json _app/version.json",
            "vite", "index.html assets/index.js .well-known/security.txt",
            "hugo", "index.html 404.html about/index.html blog/index.html blog/index.xml blog/first/index.html",
            "both", "a.html a/index.html v1.2.html",
            "dataset", "rows/0.csv");
    private static final ExactRules RULES = new ExactRules();
    private static final Set<String> BLOCKED = RULES.paths;
    private static final AtomicLong SEQUENCE = new AtomicLong();

    private static volatile Cid live;
    private static volatile SiteOptions options;
    private static int port;

    @BeforeAll
    static void open() throws ReflectiveOperationException {
        NODE.services().put(ClusterNames.class, new OneName());
        NODE.services().put(Guard.class, RULES);
        port = NODE.openGateway(Map.of("sites", """
                {"site.example": "site", "www.site.example": "site", "key.example": "/ipns/%s", "blog.example": "/ipns/%<s/blog"}
                """.formatted(NAME)));
    }

    @BeforeEach
    void reset() {
        options = SiteOptions.ON;
        BLOCKED.clear();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            next      | /                             | 200 index.html
            next      | /about                        | 200 about.html
            next      | /about/?a=1                   | 301 /about?a=1
            next      | /about.txt?_rsc=1             | 200 about.txt
            next      | /blog                         | 200 blog.html
            next      | /blog/first                   | 200 blog/first.html
            next      | /_next/static/%5Bslug%5D/a.js | 200 _next/static/[slug]/a.js
            next      | /_next/                       | 404 404.html
            next      | /about.html/more              | 404 404.html
            sveltekit | /blog/first                   | 200 blog/first.html
            sveltekit | /blog/first/__data.json       | 200 blog/first/__data.json
            vite      | /users/7                      | 200 index.html
            vite      | /assets                       | 200 index.html
            vite      | /assets/index.js              | 200 assets/index.js
            vite      | /.well-known/security.txt     | 200 .well-known/security.txt
            hugo      | /about                        | 301 /about/
            hugo      | /blog/first/                  | 200 blog/first/index.html
            hugo      | /blog/second/                 | 404 404.html
            both      | /a                            | 200 a.html
            both      | /a/                           | 200 a/index.html
            both      | /v1.2                         | 200 v1.2.html
            dataset   | /rows/                        | 200 <!DOCTYPE html>
            dataset   | /none                         | 404 this site has no page /none
            """)
    void theOutputOfSiteGeneratorsWorksOnEveryHostOfTheName(String shape, String path, String expected)
            throws IOException {
        publish(SHAPES.get(shape), shape.equals("vite") ? "/* /index.html 200" : "");
        for (String host : List.of(HOST, "key.example", NAME + ".ipns.localhost", "site-example.ipns.localhost")) {
            assertThat(visit(host, path)).as(host).isEqualTo(expected);
        }
    }

    @Test
    void cidsForeignNamesPathsAndBlocksFollowTheSpecification() throws IOException {
        publish(PAGES + " latest>blog", "");
        point(FOREIGN_KEY, "/ipns/" + NAME);
        for (String path : List.of("/about", "/latest/first.html")) {
            assertThat(List.of(
                            visit(live + ".ipfs.localhost", path),
                            visit(IpnsNames.text(PeerId.of(FOREIGN_KEY)) + ".ipns.localhost", path),
                            visit("localhost", "/ipfs/" + live + path),
                            visit("localhost", "/ipns/" + NAME + path),
                            visit(HOST, path + "?format=raw")))
                    .allMatch(response -> response.startsWith("404 failed to resolve"));
        }
    }

    @Test
    void eachOptionCanBeOff() throws IOException {
        publish(PAGES, "");
        options = new SiteOptions(false, true);
        assertThat(visit(HOST, "/about")).isEqualTo("404 404.html");
        assertThat(get("/blog/").body()).contains("Index of");
        options = new SiteOptions(true, false);
        assertThat(visit(HOST, "/about")).isEqualTo("200 about.html");
        assertThat(visit(HOST, "/none")).startsWith("404 this site has no page");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a>blog                     | /a/first.html | 200 blog/first.html
            a>./b/ b>blog              | /a/first      | 200 blog/first.html
            a>docs                     | /a            | 301 /a/
            a/index.html>../about.html | /a/           | 200 about.html
            a>b/../z b>x/y x/y/f x/z   | /a            | 200 x/z
            a>../about.html            | /a            | 404 404.html
            a>/about.html              | /a            | 404 404.html
            a>b b>a                    | /a            | 404 404.html
            a>a/a                      | /a            | 404 404.html
            a>none                     | /a            | 404 404.html
            a>                         | /a            | 404 404.html
            """)
    void linksAreFollowedInsideTheSite(String links, String path, String expected) throws IOException {
        publish(PAGES + " " + links, "");
        assertThat(visit(HOST, path)).isEqualTo(expected);
    }

    @Test
    void aHostForASubdirectoryServesNothingAboveIt() throws IOException {
        publish(PAGES + " blog/up>../about.html", "");
        assertThat(visit("blog.example", "/first")).isEqualTo("200 blog/first.html");
        assertThat(visit("blog.example", "/up")).startsWith("404 this site");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /old /about#top 302 # moved                | /old?a=1     | 302 /about?a=1#top
            /about /blog                               | /about       | 200 about.html
            /about /blog 301!                          | /about       | 301 /blog
            /about /about 200;/* /blog 200!            | /about       | 200 about.html
            /about /about/ 301!                        | /about/      | 200 about.html
            /docs/ /docs 301!                          | /docs        | 200 docs/index.html
            /blog/* /404.html 404!                     | /blog/first  | 404 404.html
            /app* /index.html 200                      | /app/1       | 200 index.html
            /app* /index.html 200                      | /ap          | 404 404.html
            /app* /new/:splat                          | /app/1/      | 301 /new/1/
            /app* /:splat                              | /app/a.test  | 301 /a.test
            /p/* /blog/:splat.html 200                 | /p/first/    | 200 blog/first.html
            /p/* /blog/:splat 200                      | /p/none      | 404 404.html
            * index.html 200                           | /x           | 200 index.html
            /x /none 410                               | /x           | 410 404.html
            /p id=:id /blog/:id                        | /p?id=a+%2Fb | 301 /blog/a%20%2Fb
            /p id=:id /blog/:id                        | /p           | 404 404.html
            https://SITE.example/* /:splat/x 302       | /a           | 302 /a/x
            https://site.ex/* /x 301!                  | /about       | 200 about.html
            /* http://site.example/:splat 301!         | /about       | 200 about.html
            """)
    void netlifysRulesApply(String rules, String path, String expected) throws IOException {
        publish(PAGES, rules.replace(';', '\n'));
        assertThat(faults()).isEmpty();
        assertThat(visit(HOST, path)).isEqualTo(expected);
    }

    @Test
    void aRuleForAHostOrForHttpLeavesOtherRequestsAlone() throws IOException {
        publish(
                PAGES,
                "https://www.site.example/* https://site.example/:splat 301!\nhttp://site.example/* https://secure.example 301!");
        assertThat(visit("www.site.example:81", "/docs/")).isEqualTo("301 https://site.example/docs/");
        assertThat(get("/", "X-Forwarded-Proto: http").header("Vary")).contains("X-Forwarded-Proto");
        assertThat(get("/", "X-Forwarded-Proto: https").body()).isEqualTo("index.html");
        assertThat(visit(live + ".ipfs.localhost", "/none")).startsWith("500 could not parse _redirects: line 1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /api/* https://api.example/:splat 200 | does not proxy
            /api/* /.netlify/functions/:splat 200 | service of Netlify
            /* /de 302 Language=de                | Language=de
            /admin/* 200! Role=admin              | Role=admin
            /a                                    | must have the form
            /a 410                                | must be a path
            /a javascript:x                       | must be a path
            /a /b 999                             | 999
            /*.php /                              | only at its end
            /a /none.html 200                     | no file /none.html
            /a/* /a/b/:splat 301!                 | never ends
            """)
    void aFaultyRuleIsNamedAndSparesTheOthers(String rule, String reason) throws IOException {
        publish(PAGES, "# first\r" + rule + "\r\n/* /index.html 200");
        assertThat(faults())
                .singleElement()
                .asString()
                .startsWith("_redirects: line 2: ")
                .contains(reason);
        assertThat(visit(HOST, "/app/1")).isEqualTo("200 index.html");
    }

    @Test
    void aFileOfRulesThatIsTooLargeIsNamedAndIgnored() throws IOException {
        publish(PAGES, "/a /b\n".repeat(11_000));
        assertThat(faults()).singleElement().asString().contains("65536", "66000");
        assertThat(visit(HOST, "/a")).isEqualTo("404 404.html");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM"})
    void bothDialectsReadUtf16AndNoBreakSpaces(String charset) throws IOException {
        byte[] rules = "/*\u00a0\u00a0/new 302\r\n".getBytes(Charset.forName(charset));
        live = directory(Map.of(RedirectRules.FILE, NODE.put(Cid.RAW, rules)));
        assertThat(List.of(visit(HOST, "/a"), visit(live + ".ipfs.localhost", "/a")))
                .containsOnly("302 /new");
    }

    @Test
    void pagesAndRedirectsAreCachedForTheTtlAndErrorPagesNotAtAll() throws IOException {
        publish(PAGES, "/old /about 301!");
        for (String path : List.of("/about", "/about/", "/old")) {
            assertThat(get(path).header("Cache-Control")).isEqualTo("public, max-age=77");
        }
        assertThat(get("/about").header("Content-Type")).startsWith("text/html");
        RawResponse missing = get("/none.js", "Range: bytes=0-1", "If-None-Match: *");
        assertThat(missing.status()).isEqualTo(404);
        assertThat(missing.body()).isEqualTo("404.html");
        assertThat(missing.header("Content-Type")).startsWith("text/html");
        assertThat(missing.header("Cache-Control")).isEqualTo("no-store");
    }

    @Test
    void theEtagOfALinkedIndexChangesWithItsTarget() throws IOException {
        publish("a/index.html>../current current>one one", "");
        String condition = "If-None-Match: " + get("/a/").header("Etag");
        assertThat(get("/a/", condition).status()).isEqualTo(304);
        publish("a/index.html>../current current>two two", "");
        assertThat(get("/a/", condition).body()).isEqualTo("two");
    }

    @ParameterizedTest
    @CsvSource({"/about,about.html", "/latest/first,blog/first.html", "/app,about.html", "/manual/,docs/index.html"})
    void noFallbackServesABlockedFile(String path, String file) throws IOException {
        publish(PAGES + " latest>blog manual>docs", "/app /about 200");
        assertThat(visit(HOST, path)).isEqualTo("200 " + file);
        for (String rule : List.of(
                NODE.putFile(file).toString(),
                "/ipfs/" + live + "/" + file,
                "/ipns/" + NAME + "/" + file,
                "/ipns/" + HOST + "/" + file)) {
            BLOCKED.clear();
            BLOCKED.add(rule);
            assertThat(get(path, "If-None-Match: *").status()).as(rule).isEqualTo(410);
            assertThat(get("/").status()).isEqualTo(200);
        }
    }

    @Test
    void blockedRulesAndABlockedErrorPageCountAsAbsent() throws IOException {
        publish(PAGES, "/* /about 302!");
        assertThat(get("/").status()).isEqualTo(302);
        BLOCKED.addAll(List.of(
                "/ipfs/" + live + "/_redirects", NODE.putFile("404.html").toString()));
        assertThat(visit(HOST, "/none")).startsWith("404 this site");
    }

    @Test
    void anUnavailableBlockIsNotAMissingPage() throws IOException {
        live = directory(Map.of("404.html", NODE.putFile("lost"), "a.html", Cid.parse(RunningNode.NOBODY_HAS)));
        assertThat(get("/a").status()).isEqualTo(504);
    }

    @Test
    void aNameCanPointToAFileOrToOtherCodecs() throws IOException {
        live = NODE.putFile("alone");
        assertThat(visit(HOST, "/")).isEqualTo("200 alone");
        live = NODE.put(
                KuboCodecs.code("dag-json"), ("{\"a\":{\"/\":\"" + live + "\"}}").getBytes(StandardCharsets.UTF_8));
        assertThat(visit(HOST, "/a")).isEqualTo("200 alone");
        assertThat(get("/b").status()).isEqualTo(404);
    }

    private static RawResponse get(String path, String... headers) throws IOException {
        return RawResponse.get(port, HOST, path, headers);
    }

    @AfterEach
    void makePublic() {
        NODE.setPrivacy(Privacy.PUBLIC);
    }

    @ParameterizedTest
    @ValueSource(strings = {"private", "swarm-ab"})
    void theGatewayOfAPrivateClusterServesOnlyPublishedNamesWithoutAToken(String privacy) throws Exception {
        publish("index.html", "");
        point(FOREIGN_KEY, "/ipfs/" + live);
        int closed = NODE.openGateway(Map.of("sites", "{\"site.example\": \"site\"}"));
        assertThat(RawResponse.get(closed, "127.0.0.1", "/ipfs/" + live + "/").status())
                .isEqualTo(200);

        NODE.setPrivacy(Privacy.parse(privacy));

        assertThat(RawResponse.get(closed, HOST, "/").body()).isEqualTo("index.html");
        assertThat(RawResponse.get(closed, NAME + ".ipns.localhost", "/").body())
                .isEqualTo("index.html");
        assertThat(RawResponse.get(closed, "127.0.0.1", "/ipns/" + NAME + "/").body())
                .isEqualTo("index.html");
        assertThat(RawResponse.get(closed, HOST, "/ipfs/" + live + "/").status())
                .isEqualTo(404);
        assertThat(RawResponse.get(closed, live.toV1() + ".ipfs.localhost", "/").status())
                .isEqualTo(401);
        for (String path : List.of(
                "/ipfs/" + live + "/",
                "/ipns/" + IpnsNames.text(PeerId.of(FOREIGN_KEY)) + "/",
                "/ipns/" + NAME + "/%2e%2e/%2e%2e/ipfs/" + live + "/",
                "/routing/v1/providers/" + live)) {
            assertThat(RawResponse.get(closed, "127.0.0.1", path).status())
                    .as(path)
                    .isEqualTo(401);
        }
    }

    @Test
    void aGatewayThatRequiresATokenMakesNoExceptionInAPrivateCluster() throws Exception {
        NODE.setPrivacy(Privacy.PRIVATE);
        int closed = NODE.openGateway(Map.of("authentication", "required"));

        assertThat(RawResponse.get(closed, NAME + ".ipns.localhost", "/").status())
                .isEqualTo(401);
    }

    @Test
    void anOperatorCanOpenTheGatewayOfASwarmKeyClusterButNotOfAPrivateOne() throws Exception {
        String path = "/ipfs/" + NODE.putFile("for the office");
        int open = NODE.openGateway(Map.of("authentication", "none"));

        NODE.setPrivacy(Privacy.ofSwarm("ab"));
        assertThat(RawResponse.get(open, "127.0.0.1", path).status()).isEqualTo(200);
        NODE.setPrivacy(Privacy.PRIVATE);
        assertThat(RawResponse.get(open, "127.0.0.1", path).status()).isEqualTo(401);
    }

    @Test
    void aResponseToATokenIsNotForSharedCaches() throws Exception {
        publish("index.html", "");

        assertThat(RawResponse.get(port, "127.0.0.1", "/ipfs/" + live + "/", "Authorization: Bearer token")
                        .header("Cache-Control"))
                .startsWith("private,");
    }

    @Test
    void theHeadersOfASiteCannotOpenAResponseToATokenToSharedCaches() throws Exception {
        Cid page = NODE.putFile("page");
        Cid headers = NODE.putFile("/*\n Cache-Control: s-maxage=86400\n CDN-Cache-Control: max-age=9");
        live = directory(Map.of("index.html", page, "docs/index.html", page, "_headers", headers));
        point(KEY, "/ipfs/" + live);
        assertThat(get("/").header("Cache-Control")).isEqualTo("s-maxage=86400");

        for (String path : List.of("/", "/docs", "/?format=dag-json")) {
            RawResponse response = get(path, "Authorization: Bearer token");
            assertThat(response.header("Cache-Control")).as(path).startsWith("private");
            assertThat(response.head()).doesNotContain("s-maxage", "public").doesNotContainIgnoringCase("CDN-");
        }
    }

    @Test
    void headersApplyOnlyOnTheSitesOwnOrigin() throws IOException {
        live = directory(Map.of(
                "index.html",
                NODE.putFile("page"),
                "_headers",
                NODE.putFile("/*\n X-Frame-Options: DENY\n cache-control: no-cache")));
        point(KEY, "/ipfs/" + live);

        assertThat(get("/").head())
                .contains("X-Frame-Options: DENY", "Cache-Control: no-cache")
                .doesNotContain("max-age");
        assertThat(RawResponse.get(port, "127.0.0.1", "/ipns/" + NAME + "/").head())
                .contains(" 200 ")
                .doesNotContain("DENY");
    }

    @Test
    void textIsCompressedExceptInRangesAndUnderItsCid() throws Exception {
        String script = "let n;\n".repeat(10_000);
        live = directory(Map.of("app.js", NODE.putFile(script)));
        point(KEY, "/ipfs/" + live);
        String gzip = "Accept-Encoding: gzip, br";

        HttpResponse<InputStream> compressed = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/ipns/" + NAME + "/app.js"))
                                .header("Accept-Encoding", "gzip")
                                .build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        assertThat(new GZIPInputStream(compressed.body())).hasContent(script);
        String ifCompressed =
                "If-None-Match: " + compressed.headers().firstValue("ETag").orElseThrow();

        assertThat(RawResponse.get(port, HOST, "/app.js", gzip, ifCompressed).head())
                .contains(" 304 ", "Vary: Accept-Encoding");
        assertThat(RawResponse.get(port, HOST, "/app.js", "Accept-Encoding: gzip;q=0", ifCompressed)
                        .body())
                .isEqualTo(script);
        assertThat(RawResponse.get(port, HOST, "/app.js", gzip, "Range: bytes=0-2")
                        .body())
                .isEqualTo("let");
        assertThat(RawResponse.get(port, "127.0.0.1", "/ipfs/" + live + "/app.js", gzip)
                        .body())
                .isEqualTo(script);
    }

    private static String visit(String host, String path) throws IOException {
        RawResponse response = RawResponse.get(port, host, path);
        String text = response.status() / 100 == 3 ? response.header("Location") : response.body();
        return response.status() + " " + text.lines().findFirst().orElse("");
    }

    private static List<String> faults() throws IOException {
        UnixFsReader reader =
                new UnixFsReader(NODE.services().part(NodeBlocks.class).get()::get);
        return RedirectRules.read(reader, reader.resolve(live, RedirectRules.FILE), RedirectRules.Dialect.NETLIFY)
                .check(new SiteFiles(() -> reader, live), true)
                .stream()
                .map(RedirectRules.Fault::message)
                .toList();
    }

    private static void publish(String paths, String rules) {
        Map<String, Cid> files = new HashMap<>();
        for (String path : paths.split(" ", -1)) {
            String[] link = path.split(">", 2);
            files.put(link[0], link.length == 1 ? NODE.putFile(path) : NODE.putNode(UnixFsNode.symlink(link[1])));
        }
        if (!rules.isEmpty()) {
            files.put(RedirectRules.FILE, NODE.putFile(rules));
        }
        live = directory(files);
        point(KEY, "/ipfs/" + live);
    }

    private static void point(PrivateKey key, String path) {
        IpnsRecord record = IpnsRecord.create(
                key, path, SEQUENCE.incrementAndGet(), Instant.now().plus(Duration.ofDays(1)), TTL);
        NODE.services().part(IpnsRouting.class).get().put(record, true).join();
    }

    private static Cid directory(Map<String, Cid> files) {
        Map<String, Cid> entries = new TreeMap<>();
        Map<String, Map<String, Cid>> below = new HashMap<>();
        files.forEach((path, cid) -> {
            String[] parts = path.split("/", 2);
            if (parts.length == 1) {
                entries.put(path, cid);
            } else {
                below.computeIfAbsent(parts[0], name -> new HashMap<>()).put(parts[1], cid);
            }
        });
        below.forEach((name, children) -> entries.put(name, directory(children)));
        return NODE.putDirectory(entries.entrySet().stream()
                .map(entry -> RunningNode.link(entry.getKey(), entry.getValue()))
                .toArray(PbLink[]::new));
    }

    private static final class OneName implements ClusterNames {
        @Override
        public Optional<Target> find(String name) {
            return Optional.of(new Target(NAME, "/ipfs/" + live, TTL));
        }

        @Override
        public SiteOptions siteOptions(String name) {
            return options;
        }

        @Override
        public Optional<SiteOptions> siteOptions(PeerId key) {
            return key.equals(PeerId.of(KEY)) ? Optional.of(options) : Optional.empty();
        }
    }

    @Test
    void aSiteReplacesTheAllowedOriginInsteadOfRepeatingIt() throws IOException {
        live = directory(Map.of(
                "index.html", NODE.putFile("page"), "_headers", NODE.putFile("/*\n Access-Control-Allow-Origin: *")));
        point(KEY, "/ipfs/" + live);

        assertThat(get("/").head()).containsOnlyOnce("Access-Control-Allow-Origin");
        assertThat(get("/", "Origin: https://example.org").head()).containsOnlyOnce("Access-Control-Allow-Origin");
    }
}
