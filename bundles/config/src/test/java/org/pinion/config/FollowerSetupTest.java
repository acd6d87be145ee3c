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
package org.pinion.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.follower.FollowerConfig;
import org.pinion.config.load.LoadedConfig;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.ConfigFiles.Setting;

/** What a follower's own machine adds to the template: ports, storage, routing and the datastore. */
class FollowerSetupTest {
    private static final String LISTEN = "cluster.listen_multiaddress";
    private static final String NODE = "ipfs_connector.embedded.";

    @TempDir
    Path root;

    private final FollowerSetup setup = new FollowerSetup();

    /** The template stands in service.json, so nothing is fetched. */
    private Path follower(String name, String ipfs, String share, int port) throws IOException {
        Path folder = root.resolve(name);
        setup.initFollower(
                folder,
                "unused",
                share,
                new InitOptions("crdt", "pebble", ipfs, "", false, List.of(), false, Map.of()));
        Files.writeString(folder.resolve("service.json"), """
                {"cluster": {"listen_multiaddress": "%s"}, "consensus": {"crdt": {}},
                 "informer": {"tags": {}}, "datastore": {"pebble": {}}}
                """.formatted(address(port)));
        return folder;
    }

    private static String address(int port) {
        return "/ip4/127.0.0.1/tcp/" + port;
    }

    private static ServerSocket listener() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = listener()) {
            return socket.getLocalPort();
        }
    }

    private static String value(Path folder, String key) {
        return new PeerFiles()
                .settings(folder, Map.of(), Map.of("pinion.follow", "true")).stream()
                        .filter(setting -> setting.key().equals(key))
                        .map(Setting::value)
                        .findFirst()
                        .orElseThrow()
                        .replace("\"", "");
    }

    @Test
    void followersWithTheSamePortGetDifferentOnesBeforeEitherListens() throws IOException {
        int port = freePort();
        Path first = follower("first", "kubo", "", port);
        Path second = follower("second", "kubo", "", port);

        assertThat(setup.reservePorts(first, Map.of())).isEmpty();
        assertThat(setup.reservePorts(second, Map.of()))
                .singleElement()
                .asString()
                .contains("local.json");

        assertThat(value(first, LISTEN)).isEqualTo(address(port));
        assertThat(value(second, LISTEN)).startsWith("/ip4/127.0.0.1/tcp/").isNotEqualTo(address(port));
    }

    @Test
    void embeddedNodesOfTwoFollowersGetDifferentPorts() throws IOException {
        Path first = follower("first", "embedded", "", 0);
        Path second = follower("second", "embedded", "", 0);

        setup.reservePorts(first, Map.of());
        setup.reservePorts(second, Map.of());

        assertThat(value(second, NODE + "listen_multiaddresses"))
                .contains("/tcp/", "/quic-v1")
                .isNotEqualTo(value(first, NODE + "listen_multiaddresses"));
    }

    @Test
    void aMovedPortIsKeptAtTheNextStartUntilTheVolunteerChoosesOne() throws IOException {
        int port;
        Path folder;
        try (ServerSocket other = listener()) {
            port = other.getLocalPort();
            folder = follower("one", "kubo", "", port);
            setup.reservePorts(folder, Map.of());
        }
        String moved = value(folder, LISTEN);
        setup.reservePorts(folder, Map.of());
        assertThat(value(folder, LISTEN)).isEqualTo(moved).isNotEqualTo(address(port));

        Files.writeString(
                folder.resolve("local.json"), "{\"cluster\": {\"listen_multiaddress\": \"" + address(port) + "\"}}");
        assertThat(value(folder, LISTEN)).isEqualTo(address(port));
    }

    @Test
    void aPortThatTheVolunteerChoseIsNotMoved() throws IOException {
        try (ServerSocket other = listener()) {
            String chosen = address(other.getLocalPort());
            Path folder = follower("one", "kubo", "", other.getLocalPort());
            assertThat(setup.reservePorts(folder, Map.of("CLUSTER_LISTENMULTIADDRESS", chosen)))
                    .isEmpty();

            Files.writeString(
                    folder.resolve("local.json"), "{\"cluster\": {\"listen_multiaddress\": \"" + chosen + "\"}}");
            assertThat(setup.reservePorts(folder, Map.of())).isEmpty();
            assertThat(value(folder, LISTEN)).isEqualTo(chosen);
        }
    }

    @ParameterizedTest
    @CsvSource({"200GB, 250GB", "1TiB, 1375GB", "1GB, 10GB", "50000000000, 10GB", "'', 10GB"})
    void theEmbeddedNodeHasRoomForAShareThatIsASize(String share, String storageMax) throws IOException {
        assertThat(value(follower("one", "embedded", share, 0), NODE + "storage_max"))
                .isEqualTo(storageMax);
    }

    @Test
    void aNewEmbeddedNodeJoinsThePublicNetwork() throws IOException {
        Path folder = follower("one", "embedded", "200GB", 0);

        assertThat(value(folder, NODE + "routing")).isEqualTo("auto");
        assertThat(value(folder, NODE + "routing_bootstrap")).contains("/p2p/");
    }

    @Test
    void anExistingLocalFileKeepsItsLimitAndStaysWithoutRouting() throws IOException {
        Path folder = follower("one", "embedded", "", 0);
        Files.writeString(folder.resolve("local.json"), """
                {"cluster": {"follower_share": "200GB"}, "ipfs_connector": {"embedded": {"storage_max": "100kB"}}}
                """);

        assertThat(value(folder, NODE + "storage_max")).isEqualTo("100kB");
        assertThat(value(folder, NODE + "routing")).isEqualTo("none");
    }

    @Test
    void aFetchedTemplateChoosesNeitherDisksNorAllOfTheSpace() throws IOException {
        Path folder = follower("one", "kubo", "", 0);
        ServiceFile.Raw template =
                new ServiceFile.Raw(JsonTree.parseObject("""
        {"consensus": {"crdt": {}}, "datastore": {"pebble": {"disks": ["/mnt/a"]}},
         "ipfs_connector": {"embedded": {"storage_max": "auto"}}}
        """), "https://cluster.example/service.json");

        ServiceFile.Raw applied = FollowerConfig.applyOverrides(
                template, folder, Map.of(), LoadedConfig.of(folder, Map.of()).schema());

        assertThat(applied.json().toString()).contains("pebble={}", "embedded={}");
    }
}
