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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Plugins and swaps on three real peers, and on one that joins later. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class ClusterPluginsTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String OWN_FOLDER = "java.nio.file.Path.of(System.getProperty(\"pinion.dir\"))";

    @TempDir
    static Path folder;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(3, folder, json -> json.withObject("/cluster").put("accept_plugins", true));
        cluster.peers()
                .forEach(peer -> peer.with("CLUSTER_USERS_INITIALTOKEN", SharedClusters.ADMIN_TOKEN)
                        .with("CLUSTER_TOKEN", SharedClusters.ADMIN_TOKEN));
        cluster.start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Program.Result ctl(String... words) {
        return cluster.peer(0).ctlWithin(LIMIT, words);
    }

    private static void awaitOnAll(String what, List<TestPeer> peers, Predicate<TestPeer> condition) {
        Await.until(
                what,
                LIMIT,
                () -> peers.stream()
                        .filter(condition.negate())
                        .map(TestPeer::name)
                        .collect(Collectors.joining(" ")),
                () -> ctl("plugins", "ls").out() + cluster.logs());
    }

    private static void awaitGreeting(String greeting) {
        awaitOnAll(
                greeting,
                cluster.peers(),
                peer -> peer.ctl("greet", "Ada").out().startsWith(greeting));
    }

    /** Its informer writes the version of its wrapped library into the peer's folder. */
    private static String weather(String version, String failingPeer) throws IOException {
        TestPlugin plugin = new TestPlugin(folder, "weather")
                .configured()
                .importing("weatherlib")
                .activating("if (" + OWN_FOLDER + ".endsWith(\"" + failingPeer
                        + "\")) throw new Exception(\"no station here\");")
                .activating("java.nio.file.Files.writeString(" + OWN_FOLDER + ".resolve(\"weather.txt\"), "
                        + TestKar.libraryText("weatherlib") + ");");
        return new TestKar("weather", version)
                .library(folder, "weatherlib", version)
                .bundle(plugin.jar())
                .write(folder.resolve("weather-" + version + ".kar"))
                .toString();
    }

    private static void assertWeather(List<TestPeer> peers, String version) {
        awaitOnAll(
                "weather " + version,
                peers,
                peer -> Pattern.compile("weather\\s+" + peer.name() + "\\s+" + version + "\\s+active")
                        .matcher(ctl("plugins", "ls").out())
                        .find());
        assertThat(peers)
                .allSatisfy(
                        peer -> assertThat(peer.folder().resolve("weather.txt")).hasContent(version));
    }

    private static void awaitAllocationByAltitude(boolean isExpected) {
        String list = "config:list '(service.pid=org.pinion.allocator.balanced)'";
        awaitOnAll(
                "allocate_by",
                cluster.peers(),
                peer -> PeerShell.run(peer, list).out().contains("altitude") == isExpected);
    }

    @Test
    @Order(0)
    void aRepeatedAddChangesNothingAndAnInformerStaysWhileTheAllocatorNeedsIt() throws Exception {
        String jar = new TestPlugin(folder, "altitude")
                .configured()
                .measuring("if (true) return CompletableFuture.completedFuture(List.of(Reading.ofNumber(name(), 1)));")
                .jar()
                .toString();
        String[] add = {"plugins", "add", "--set", "informer.altitude.unit=m", jar};
        ctl(add).expectSuccess();
        assertThat(ctl(add).expectSuccess()).contains("nothing has changed");

        ctl("config", "set", "allocator.balanced.allocate_by", "altitude,freespace")
                .expectSuccess();
        awaitAllocationByAltitude(true);
        Program.Result refused = ctl("plugins", "rm", "altitude");
        assertThat(refused.out() + refused.err()).contains("the allocator needs its metric altitude");

        ctl("config", "unset", "allocator.balanced.allocate_by").expectSuccess();
        awaitAllocationByAltitude(false);
        ctl("plugins", "rm", "altitude").expectSuccess();
    }

    @Test
    @Order(1)
    void aPluginBringsItsSettingsAndThePolicyCanChangeThem() throws Exception {
        Path jar = folder.resolve("greeter.jar");
        SampleBundle.GREETER.build(Files.createDirectories(folder.resolve("greeter")), jar);
        try (java.nio.file.FileSystem zip = java.nio.file.FileSystems.newFileSystem(jar)) {
            Path schema = zip.getPath("OSGI-INF/settings.json");
            Files.writeString(schema, Files.readString(schema).replace("\"applies\"", "\"policy\": true, \"applies\""));
        }

        Program.Result foreign = ctl("plugins", "add", "--set", "api.restapi.read_timeout=1s", jar.toString());
        assertThat(foreign.out() + foreign.err()).contains("not a setting of the plugin");
        ctl("plugins", "add", "--set-secret", "api.greeter.salutation=Servus", jar.toString())
                .expectSuccess();
        awaitGreeting("Servus");
        assertThat(cluster.logs() + ctl("audit", "export").expectSuccess())
                .doesNotContain("salutation%3DServus", "salutation=Servus");

        ctl("config", "set", "api.greeter.salutation", "Moin").expectSuccess();
        awaitGreeting("Moin");
        Program.Result refused = ctl("plugins", "rm", "greeter");
        assertThat(refused.out() + refused.err()).contains("rolled back", "config unset api.greeter");
        awaitGreeting("Moin");

        ctl("config", "unset", "api.greeter").expectSuccess();
        String backup = folder.resolve("backup").toString();
        ctl("state", "export", "--file", backup).expectSuccess();
        ctl("plugins", "rm", "greeter").expectSuccess();
        Program.Result restored = ctl("state", "import", "--with-records", backup);
        assertThat(restored.expectSuccess() + restored.err()).containsPattern("plugins.*left out");
        assertThat(ctl("plugins", "ls").expectSuccess()).doesNotContain("greeter");
        assertThat(cluster.peers()).allSatisfy(peer -> {
            assertThat(peer.folder().resolve("deploy/cluster-greeter.jar")).doesNotExist();
            assertThat(peer.configuration().toString()).doesNotContain("greeter");
        });
    }

    @Test
    @Order(2)
    void aSwapThatFailsOnOneMemberIsUndoneOnTheOthers() {
        TestPeer second = cluster.peer(1);
        second.service("shell", "-c", "bundle:stop org.pinion.pintracker.map").expectSuccess();
        Program.Result failed = ctl("peers", "swap", "pintracker", "map");
        assertThat(failed.out() + failed.err()).contains("failed on peer1", "peer0 is back at stateless");

        assertThat(second.service(
                                "shell",
                                "-c",
                                "bundle:start org.pinion.pintracker.map; cluster:swap --cluster pintracker map")
                        .expectSuccess())
                .contains("peer0: map replaced stateless", "3 of 3");
        assertThat(cluster.peers())
                .allSatisfy(peer -> assertThat(peer.service("shell", "-c", "cluster:components pintracker")
                                .expectSuccess())
                        .containsPattern("pintracker\\W+map\\W+active"));
    }

    @Test
    @Order(3)
    @LongTest
    void aKarIsUpdatedRolledBackAndReachesANewPeerWhilePinsArrive() throws Exception {
        try (TestPeer late = new TestPeer("peer3", folder.resolve("peer3"));
                PinStorm pins = new PinStorm(
                        cluster.peer(1).apiPort(), false, SharedClusters.ADMIN_TOKEN, Duration.ofMillis(400))) {
            ctl("plugins", "add", weather("1.0.0", "none")).expectSuccess();
            assertWeather(cluster.peers(), "1.0.0");
            ctl("plugins", "add", weather("2.0.0", "none")).expectSuccess();
            assertWeather(cluster.peers(), "2.0.0");

            Program.Result failed = ctl("plugins", "add", weather("3.0.0", "peer1"));
            assertThat(failed.exitCode()).isNotZero();
            assertThat(failed.out() + failed.err())
                    .contains("peer0: weather 3.0.0 is active", "on peer1", "no station here")
                    .doesNotContain("peer2: weather 3.0.0");
            assertWeather(cluster.peers(), "2.0.0");

            String invitation = ctl("peers", "invite").expectSuccess().strip();
            late.service("init", "--plugins", "--join", invitation).expectSuccess();
            late.configure(json -> {})
                    .with("CLUSTER_TOKEN", SharedClusters.ADMIN_TOKEN)
                    .start();
            assertWeather(List.of(late), "2.0.0");
            assertThat(late.configuration().path("informer").has("weather"))
                    .as("its section outlasts a restart")
                    .isTrue();

            Set<String> acknowledged = pins.finish();
            assertThat(pins.faults()).isEmpty();
            awaitOnAll(
                    "every acknowledged pin is pinned",
                    List.of(cluster.peer(2), late),
                    peer -> peer.ctlJsonObjects("status", "--filter", "pinned").stream()
                            .map(pin -> pin.path("cid").asText())
                            .collect(Collectors.toSet())
                            .containsAll(acknowledged));
            assertThat(ctl("audit", "export").expectSuccess())
                    .contains("PluginAdd", "PluginInstall", "PluginRevert", "PluginRollout");
        }
    }
}
