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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LastSharedUser;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** A site from its build folder to a browser, which opens it at a peer that did not publish it. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
@LastSharedUser
class PublishedSiteTest {
    @TempDir
    Path folder;

    private List<String> publish(TestPeer peer, String heading, String... options) throws IOException {
        Path site = Files.createDirectories(folder.resolve("dist"));
        // The absolute path works only where the site has an origin of its own.
        Files.writeString(site.resolve("index.html"), "<h1></h1><script src='/app.js'></script>");
        Files.writeString(site.resolve("app.js"), "document.querySelector('h1').textContent = '" + heading + "'");
        Files.writeString(Files.createDirectories(site.resolve(".well-known")).resolve("security.txt"), "contact");
        Files.writeString(site.resolve("about.html"), "about");
        Files.writeString(site.resolve("404.html"), "missing");
        Files.writeString(site.resolve(".env"), "secret");
        Stream<String> command = Stream.of("publish", site.toString(), "--name", "blog", "--ttl", "0s");
        return peer.ctl(Stream.concat(command, Stream.of(options)).toArray(String[]::new))
                .expectSuccess()
                .lines()
                .toList();
    }

    private static void assertUploadGoesTo(TestPeer preferred, TestPeer receiver) {
        String url = "http://127.0.0.1:" + receiver.apiPort()
                + "/names/blog/content?replication-min=1&replication-max=1&user-allocations=" + preferred.id();
        assertThat(receiver.bash("echo draft | curl -sS --noproxy '*' -F 'file=@-;filename=draft' '" + url + "'")
                        .expectSuccess())
                .contains("\"allocations\":[\"" + preferred.id() + "\"]");
    }

    private static void awaitHeading(Browser browser, String url, String heading) {
        browser.await(url + " says " + heading, () -> {
            browser.driver().get(url);
            return browser.run("return document.body.innerText")
                            .toString()
                            .strip()
                            .equals(heading)
                    ? ""
                    : "it does not";
        });
    }

    @Test
    void aBrowserSeesTheSwitchAndTheRollback(SharedClusters shared) throws Exception {
        assumeTrue(Browser.isThere(), "no chromium and chromedriver on PATH: the console is not tested in a browser");
        TestCluster cluster = shared.withUsers();
        TestPeer publisher = cluster.peer(0);
        TestPeer server = cluster.peer(1);
        int port = server.port("gateway");
        server.changeConfiguration(json -> json.withObject("/api/gateway").put("scope", "cluster"));
        ContentCluster.of(cluster, folder)
                .reconfigure(json -> json.withObject("/api/restapi").put("authentication", "none"));
        cluster.peers().forEach(peer -> peer.with("CLUSTER_TOKEN", ""));
        try (Browser browser = new Browser(folder)) {
            for (TestPeer peer : cluster.peers()) {
                cluster.awaitAllPeersSeenBy(peer);
                Await.until(
                        "names are served",
                        Duration.ofSeconds(60),
                        () -> peer.get("/names").status() < 300
                                ? ""
                                : peer.get("/names").toString(),
                        peer::log);
            }
            List<String> lines = publish(publisher, "first");
            String path = lines.get(lines.size() - 1);
            browser.open(server.apiPort(), "names");
            String link = String.valueOf(browser.control("Open blog").getDomAttribute("href"));
            assertThat(link).isEqualTo("http://" + path.substring("/ipns/".length()) + ".ipns.localhost:" + port + "/");
            awaitHeading(browser, link, "first");

            awaitHeading(browser, link + "about", "about");
            awaitHeading(browser, link + ".well-known/security.txt", "contact");
            awaitHeading(browser, link + ".env", "missing");

            assertThat(publish(server, "second")).endsWith("link: " + link, path);
            awaitHeading(browser, link, "second");
            assertThat(server.ctl("versions", "ls", "blog").expectSuccess()).contains("v1", "v2");

            cluster.peers().forEach(preferred -> assertUploadGoesTo(preferred, publisher));

            publisher.stop();
            browser.open(server.apiPort(), "names/blog");
            browser.control("Restore").click();
            browser.find("dialog .primary, dialog .danger").click();
            browser.awaitText(".toasts", "points to");
            awaitHeading(browser, link, "first");

            assertAnAddressInGatewayUrlIsKept(server, "http://127.0.0.1:" + port, path);
        }
    }

    private void assertAnAddressInGatewayUrlIsKept(TestPeer peer, String gateway, String path) throws IOException {
        try (ChangedSettings settings = new ChangedSettings()) {
            settings.set(peer, "api.webui.gateway_url", gateway);
            // The other member is stopped, so there can be only one copy.
            assertThat(publish(peer, "third", "--min-copies", "1", "--max-copies", "2"))
                    .endsWith("link: " + gateway + path + "/", path);
        }
    }
}
