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
package org.pinion.config.init;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.PeerFiles;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.ServiceFile;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;

class EmbeddedSwitchTest {
    private static final PrivateKey KEY = PrivateKey.generate(KeyType.ED25519);
    private static final PeerId ID = PeerId.of(KEY);

    @TempDir
    Path peer;

    @TempDir
    Path kubo;

    private void init(String ipfs) throws IOException {
        new PeerFiles()
                .init(
                        peer,
                        new InitOptions(
                                "crdt",
                                "pebble",
                                ipfs,
                                "",
                                false,
                                List.of(),
                                false,
                                Map.of("CLUSTER_IPFSHTTP_PINTIMEOUT", "7m")));
    }

    private void writeKuboConfig(PeerId id, String more) throws IOException {
        Files.writeString(
                kubo.resolve("config"),
                "{\"Identity\": {\"PeerID\": \"" + id + "\", \"PrivKey\": \""
                        + Base64.getEncoder().encodeToString(KEY.marshal()) + "\"}" + more + "}");
    }

    private List<String> run() throws IOException {
        return new EmbeddedSwitch().toEmbedded(peer, kubo, Map.of());
    }

    private String section(String label) throws IOException {
        return String.valueOf(ConfigDocument.copyOf(ServiceFile.parse(peer.resolve("service.json")))
                .section(label));
    }

    @Test
    void theNodeGetsKubosKeyAndNetworkSettings() throws IOException {
        init("kubo");
        String before = Files.readString(peer.resolve("service.json"));
        writeKuboConfig(ID, """
                , "Addresses": {"Swarm": ["/ip4/127.0.0.1/tcp/4101", "/ip4/127.0.0.1/udp/4101/webrtc-direct"]},
                "Routing": {"Type": "dhtclient"}, "Bootstrap": ["auto"], "Datastore": {"StorageMax": "2TB"},
                "Provide": {"Strategy": "pinned+mfs"},
                "Peering": {"Peers": [{"ID": "%s", "Addrs": ["/ip4/127.0.0.2/tcp/1"]}]}
                """.formatted(ID));

        assertThat(run()).contains("not taken over: the listen address /ip4/127.0.0.1/udp/4101/webrtc-direct");

        assertThat(peer.resolve("pinion/ipfs/key")).hasBinaryContent(KEY.marshal());
        assertThat(Files.getPosixFilePermissions(peer.resolve("pinion/ipfs/key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(section("ipfs_connector.embedded"))
                .contains("listen_multiaddresses=[/ip4/127.0.0.1/tcp/4101]", "routing=dhtclient", "storage_max=2TB")
                .contains("routing_bootstrap=[/dnsaddr/", "provide_strategy=pinned", "pin_timeout=7m")
                .contains("peering=[/ip4/127.0.0.2/tcp/1/p2p/" + ID);
        assertThat(section("api.kuborpc")).contains("/ip4/127.0.0.1/tcp/5001");
        assertThat(new PeerFiles().read(peer, Map.of(), Map.of()).faults()).isEmpty();
        assertThat(peer.resolve("service.json.old.0")).hasContent(before);
    }

    @Test
    void anRpcApiThatRequiredATokenIsNotOpenedWithoutOne() throws IOException {
        init("kubo");
        writeKuboConfig(ID, ", \"API\": {\"Authorizations\": {\"ada\": {}}}");

        run();

        assertThat(section("api.kuborpc")).isEqualTo("null");
    }

    @Test
    void aPeerThatIsEmbeddedAlreadyGetsOnlyTheKeyAndKeepsItsOldOne() throws IOException {
        init("embedded");
        String before = Files.readString(peer.resolve("service.json"));
        Files.writeString(Files.createDirectories(peer.resolve("pinion/ipfs")).resolve("key"), "old");
        writeKuboConfig(ID, "");

        run();

        assertThat(peer.resolve("pinion/ipfs/key")).hasBinaryContent(KEY.marshal());
        assertThat(peer.resolve("pinion/ipfs/key.old.0")).hasContent("old");
        assertThat(peer.resolve("service.json")).hasContent(before);
    }

    @Test
    void nothingIsChangedForARepositoryThatCannotBeTakenOver() throws IOException {
        init("kubo");
        String before = Files.readString(peer.resolve("service.json"));

        assertThatThrownBy(this::run).hasMessageContaining("is not a Kubo repository");
        writeKuboConfig(PeerId.of(PrivateKey.generate(KeyType.ED25519)), "");
        assertThatThrownBy(this::run).hasMessageContaining("does not belong to Identity.PeerID");
        writeKuboConfig(ID, ", \"Datastore\": {\"StorageMax\": \"much\"}");
        assertThatThrownBy(this::run).hasMessageContaining("storage_max");
        writeKuboConfig(ID, "");
        Files.writeString(kubo.resolve("swarm.key"), "");
        assertThatThrownBy(this::run).hasMessageContaining("private IPFS network");

        assertThat(peer.resolve("service.json")).hasContent(before);
        assertThat(peer.resolve("pinion/ipfs/key")).doesNotExist();
    }

    @Test
    void theNodeStaysInKubosPrivateNetwork() throws IOException {
        init("kubo");
        writeKuboConfig(ID, ", \"Bootstrap\": [\"auto\"]");
        Files.writeString(kubo.resolve("swarm.key"), "/key/swarm/psk/1.0.0/\n/base16/\n" + "ab".repeat(32));

        run();

        assertThat(section("ipfs_connector.embedded"))
                .contains("swarm_key=" + "ab".repeat(32), "routing_bootstrap=[]", "routing_endpoints=[]");
    }

    @Test
    void aSwarmKeyIsReadInEveryEncodingAndAsWindowsSavesIt() throws IOException {
        String head = "/key/swarm/psk/1.0.0/";
        for (String text : List.of(
                "\ufeff" + head + "\r\n/base16/\r\n" + "4A".repeat(32) + "\r\n",
                head + "\n/base64/\n" + "SkpK".repeat(10) + "Sko=\n",
                head + "\n/base16/\n" + "4a".repeat(32) + "\n# the office\n",
                head + "\n/bin/\n" + "J".repeat(32) + "\n",
                head + "\n/bin/\n" + "J".repeat(32))) {
            assertThat(SwarmKeyFile.read(Files.writeString(kubo.resolve("swarm.key"), text)))
                    .isEqualTo("4a".repeat(32));
        }
    }

    @Test
    void aPeerThatIsEmbeddedAlreadyIsNotToldToImportFromAPrivateNetwork() throws IOException {
        init("embedded");
        writeKuboConfig(ID, "");
        Files.writeString(kubo.resolve("swarm.key"), "/key/swarm/psk/1.0.0/\n/base16/\n" + "ab".repeat(32));

        assertThatThrownBy(this::run).hasMessageContaining("would serve the content to anyone");
        assertThat(peer.resolve("pinion/ipfs/key")).doesNotExist();
    }
}
