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
package org.pinion.itests.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** KAR files, features and Maven repositories on one peer, whose user has a home with a Maven repository and a settings.xml. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DeploymentsTest {
    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static PluginHost host;
    private static HttpServer remote;
    private static String remoteUrl;
    private static final List<String> REQUESTS = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        serveARepositoryThatMavenKnows();
        peer = new TestPeer("plugins", folder.resolve("peer"))
                .with("CLUSTER_PROFILE", "minimal")
                .init(TestCluster.SECRET, json -> {})
                .with("PINION_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Duser.home=" + folder);
        host = new PluginHost(peer.start());
        assertThat(host.shell("bundle:list -t 0 -s")).doesNotContain("karaf.kar", "url.wrap");
    }

    @AfterAll
    static void stop() {

        peer.close();
        remote.stop(0);
    }

    private static void serveARepositoryThatMavenKnows() throws IOException {
        Map<String, byte[]> files = new TestKar("far", "1.0.0")
                .bundle(new TestPlugin(folder, "far").jar())
                .files();
        remote = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        remote.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath().substring(1);
            REQUESTS.add(path);
            exchange.sendResponseHeaders(files.containsKey(path) ? 200 : 404, 0);
            exchange.getResponseBody().write(files.getOrDefault(path, new byte[0]));
            exchange.close();
        });
        remote.start();
        remoteUrl = "http://127.0.0.1:" + remote.getAddress().getPort();
        Files.writeString(
                Files.createDirectories(folder.resolve(".m2")).resolve("settings.xml"), """
                <settings>
                  <mirrors><mirror><id>all</id><mirrorOf>*</mirrorOf><url>%1$s</url></mirror></mirrors>
                  <profiles><profile><id>work</id>
                    <repositories><repository><id>work</id><url>%1$s</url></repository></repositories>
                  </profile></profiles>
                  <activeProfiles><activeProfile>work</activeProfile></activeProfiles>
                </settings>
                """.formatted(remoteUrl));
    }

    private static Path localRepository() {
        return folder.resolve(".m2/repository");
    }

    /** Every such KAR has the same versions. Its plugin writes the text of its library to the file {@code name}. */
    private static TestKar kar(String name, String text, UnaryOperator<TestPlugin> change) throws IOException {
        String library = name + "lib";
        TestPlugin plugin = new TestPlugin(folder, name)
                .importing(library)
                .writing(folder.resolve(name), TestKar.libraryText(library));
        return new TestKar(name, "1.0.0")
                .library(folder, library, text)
                .bundle(change.apply(plugin).jar());
    }

    private static String deployWeather(String text, UnaryOperator<TestPlugin> change) throws IOException {
        return host.deploy(kar("weather", text, change).write(folder.resolve("weather.kar")));
    }

    @Test
    void aKarIsUpdatedFailsGoesBackAndIsRemovedWithoutTouchingOtherBundles() throws Exception {
        host.shell("bundle:stop org.pinion.informer.tags");
        Object components = new SwapPeer(peer, folder).components();

        assertThat(deployWeather("sun", plugin -> plugin)).contains("ACTIVE");
        assertThat(folder.resolve("weather")).hasContent("sun");
        assertThat(host.shell("kar:list")).contains("weather");
        assertThat(deployWeather("rain", plugin -> plugin.activating("throw new Exception(\"flooded\");")))
                .contains("FAILED", "flooded");
        assertThat(folder.resolve("weather")).hasContent("rain");
        assertThat(deployWeather("fog", plugin -> plugin.importing("org.nowhere")))
                .contains("FAILED", "org.nowhere");
        host.awaitProblem("weather.kar is not active.*org.nowhere");
        assertThat(deployWeather("sun", plugin -> plugin)).contains("ACTIVE");
        assertThat(folder.resolve("weather")).hasContent("sun");
        host.undeploy("weather.kar");

        assertThat(host.deployments() + host.shell("bundle:list -s; kar:list; feature:repo-list"))
                .doesNotContain("weather");
        assertThat(new SwapPeer(peer, folder).components()).isEqualTo(components);
        host.shell("bundle:start org.pinion.informer.tags");
        new SwapPeer(peer, folder).awaitState("informer", "tags", "active");
    }

    /** First, so that the shell has to install the deployers. */
    @Test
    @Order(1)
    @LongTest
    void featuresFromTheShellOutlastARebuiltCacheAndOneThatIsGoneIsAProblem() throws Exception {
        host.shell("kar:install "
                + kar("packed", "from a KAR", plugin -> plugin)
                        .write(folder.resolve("packed.kar"))
                        .toUri());
        for (String name : List.of("kept", "lost")) {
            host.shell("feature:repo-add "
                    + kar(name, "from Maven", plugin -> plugin).installInto(localRepository()));
        }
        host.shell("feature:install kept lost");
        host.deploy(kar("dropped", "from deploy/", plugin -> plugin).write(folder.resolve("dropped.kar")));
        peer.stop();
        for (String file : List.of(
                "packed",
                "kept",
                "dropped",
                "peer/pinion/karaf/data/booted",
                ".m2/repository/org/example/lost/1.0.0/lost-1.0.0.jar")) {
            Files.delete(folder.resolve(file));
        }

        peer.start();

        assertThat(folder.resolve("packed")).hasContent("from a KAR");
        assertThat(folder.resolve("kept")).hasContent("from Maven");
        assertThat(folder.resolve("dropped")).hasContent("from deploy/");
        host.awaitProblem("feature lost/1.0.0 cannot be installed again.*org.example.lost");
        host.shell("feature:uninstall lost kept; kar:uninstall packed");
        assertThat(peer.folder().resolve("pinion/third-party-features"))
                .content()
                .doesNotContain("feature lost", "feature kept", "packed");
        assertThat(host.shell("bundle:list -s")).doesNotContain("kept", "packed");
    }

    @Test
    void aWatchedBundleFollowsTheLocalRepository() throws Exception {
        Path written = folder.resolve("watched");
        new TestKar("watched", "1-SNAPSHOT")
                .bundle(new TestPlugin(folder, "watched").jar())
                .installInto(localRepository());
        host.shell("bundle:install -s mvn:org.example/watched/1-SNAPSHOT; bundle:watch watched");

        new TestKar("watched", "1-SNAPSHOT")
                .bundle(new TestPlugin(folder, "watched")
                        .writing(written, "\"\"")
                        .jar())
                .installInto(localRepository());

        host.await(() -> "updated: " + Files.exists(written), "true");
        host.shell("bundle:watch --remove watched; bundle:uninstall watched");
    }

    /** Last, so that it also sees any request that the other tests have caused. */
    @Test
    @Order(Integer.MAX_VALUE)
    void onlyAListedRemoteRepositoryIsContacted() throws Exception {
        String install = "bundle:install mvn:org.example/far/1.0.0";
        assertThat(PeerShell.run(peer, install).exitCode()).isNotZero();
        assertThat(REQUESTS).isEmpty();

        Path settings = peer.folder().resolve("pinion/karaf/etc/org.ops4j.pax.url.mvn.cfg");
        Files.writeString(
                settings,
                Files.readString(settings).replace("repositories = ,", "repositories = " + remoteUrl + "@id=listed"));

        host.await(() -> PeerShell.run(peer, install).toString(), "Bundle ID: \\d");
        assertThat(REQUESTS).contains("org/example/far/1.0.0/far-1.0.0.jar");
    }

    @Test
    void aFileThatCannotBeInstalledSaysWhy() throws Exception {
        Map<Path, String> reasons = Map.of(
                Files.writeString(folder.resolve("page.kar"), "<html/>"), "it is not a KAR",
                Files.writeString(folder.resolve("page.xml"), "<html/>"), "html",
                new TestKar("needy", "1").element("<feature>absent</feature>").write(folder.resolve("needy.kar")),
                        "absent");
        reasons.forEach((file, reason) -> {
            assertThat(host.deploy(file)).contains("FAILED", reason);
            host.undeploy(file.getFileName().toString());
        });

        assertThat(host.deployments() + host.shell("kar:list")).doesNotContain("page", "needy");
    }

    @Test
    void theResourcesOfAKarExistOnlyWhileItIsInstalled() throws Exception {
        Path karaf = peer.folder().resolve("pinion/karaf");
        Supplier<String> live = () ->
                "[" + host.shell("config:list '(service.pid=org.example.rain)'").strip() + "]";
        TestKar kar = new TestKar("rain", "1")
                .bundle(new TestPlugin(folder, "rain").jar())
                .resource("etc/org.example.rain.cfg", "drops = many")
                .resource("rain.txt", "wet");

        assertThat(host.deploy(kar.write(folder.resolve("rain.kar")))).contains("ACTIVE");
        assertThat(karaf.resolve("rain.txt")).hasContent("wet");
        host.await(live, "drops = many");

        assertThat(host.deploy(kar.element("<feature>absent</feature>").write(folder.resolve("rain.kar"))))
                .contains("FAILED", "absent");
        assertThat(karaf.resolve("etc/org.example.rain.cfg")).doesNotExist();
        assertThat(karaf.resolve("rain.txt")).doesNotExist();
        host.await(live, "^\\[]$");

        host.undeploy("rain.kar");
        try (Stream<Path> files = Files.list(karaf.resolve("data/deployed"))) {
            assertThat(files.map(Path::toString)).noneMatch(name -> name.contains("rain.kar"));
        }
    }

    private static Path greeter(String version, String file) throws IOException {
        Path jar = TestPlugin.withHeader(new TestPlugin(folder, "greeter").jar(), "Bundle-Version", version);
        return Files.move(jar, jar.resolveSibling(file));
    }

    @Test
    void twoFilesWithOnePluginAreBothNamed() throws Exception {
        host.deploy(greeter("1.0.0", "greeter-1.0.0.jar"));
        host.deploy(greeter("2.0.0", "greeter-2.0.0.jar"));
        host.awaitProblem("(?s)deployment-duplicate.*deploy/greeter-1.0.0.jar.*deploy/greeter-2.0.0.jar");

        assertThat(host.deploy(greeter("2.0.0", "greeter-copy.jar"))).contains("FAILED");
        host.awaitProblem("deploy/greeter-copy.jar is not active: deploy/greeter-2.0.0.jar has bundle greeter");

        host.undeploy("greeter-copy.jar");
        host.undeploy("greeter-1.0.0.jar");
        host.await(() -> "gone: " + !host.problems().contains("deployment-duplicate"), "true");
        host.undeploy("greeter-2.0.0.jar");
    }

    @Test
    void healthSaysWhenNothingCanBeAllocated() {
        peer.reconfigure(json ->
                json.withObject("/allocator/balanced").putArray("allocate_by").add("altitude"));
        host.awaitProblem("(?s)allocation-impossible.*altitude");
        peer.reconfigure(json ->
                json.withObject("/allocator/balanced").putArray("allocate_by").add("freespace"));
        host.await(() -> "gone: " + !host.problems().contains("allocation-impossible"), "true");
    }

    @Test
    void aJarFailsAndGoesBack() throws Exception {
        Path good = new TestPlugin(folder, "single").jar();

        assertThat(host.deploy(good)).contains("ACTIVE");
        assertThat(host.deploy(new TestPlugin(folder, "single")
                        .importing("org.nowhere")
                        .jar()))
                .contains("FAILED", "org.nowhere");
        assertThat(host.deploy(good)).contains("ACTIVE");
        assertThat(host.deployments()).contains("single.jar, state=ACTIVE");
        host.undeploy("single.jar");

        assertThat(host.shell("bundle:list -s")).doesNotContain("single");
    }
}
