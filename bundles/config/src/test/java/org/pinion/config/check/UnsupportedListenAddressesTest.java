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
package org.pinion.config.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.config.PeerDir;
import org.pinion.config.load.DaemonFlags;
import org.pinion.spi.config.internal.ConfigFiles.Reading;

class UnsupportedListenAddressesTest {
    private static final String TCP = "/ip4/127.0.0.1/tcp/4001";
    private static final String CLUSTER = "cluster/listen_multiaddress";
    private static final String EMBEDDED = "ipfs_connector/embedded/listen_multiaddresses";

    @TempDir
    Path dir;

    private Reading read(String key, String... addresses) {
        return PeerDir.fresh(dir, "crdt")
                .set("cluster/secret", "\"" + "ab".repeat(32) + "\"")
                .set("ipfs_connector", "{\"embedded\": {}}")
                .set(key, "[\"" + String.join("\",\"", addresses) + "\"]")
                .read(Map.of(DaemonFlags.DAEMON, "true"));
    }

    private static List<String> warnings(Reading reading) {
        assertThat(reading.faults()).isEmpty();
        return reading.notes().stream()
                .filter(note -> note.startsWith("warning:"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/ip4/0.0.0.0/udp/4001/quic-v1/webtransport",
                "/ip4/0.0.0.0/udp/4001/webrtc-direct",
                "/ip4/0.0.0.0/udp/4001/quic",
                "/dns4/peer.example/tcp/4002",
                "/p2p-circuit"
            })
    void namesAnUnsupportedAddressOfTheEmbeddedNode(String address) {
        assertThat(warnings(read(EMBEDDED, TCP, address)))
                .singleElement()
                .asString()
                .contains("ipfs_connector.embedded.listen_multiaddresses: " + address + " is not supported");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ip4/0.0.0.0/tcp/4002/tls/ws", "/ip6/::/tcp/4002/wss"})
    void saysThatASecureWebSocketNeedsACertificate(String address) {
        assertThat(warnings(read(EMBEDDED, TCP, address)))
                .singleElement()
                .asString()
                .contains(address + " is ignored without a certificate", "ssl_acme");
    }

    @Test
    void namesWhatTheClusterHostSkipsButNotTheAddressThatInitWrites() {
        List<String> warnings = warnings(
                read(CLUSTER, TCP, "/ip4/0.0.0.0/udp/9096/quic", "/ip4/0.0.0.0/udp/9096/quic-v1", TCP + "/tls/ws"));

        assertThat(warnings).hasSize(2);
        assertThat(warnings.get(0)).contains("/quic-v1 is ignored", "cluster.secret");
        assertThat(warnings.get(1)).contains("cluster.listen_multiaddress: " + TCP + "/tls/ws is not supported");
    }

    @Test
    void acceptsTcpWebSocketQuicAndRelays() {
        String relay = "/ip4/127.0.0.1/tcp/1/p2p/QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N/p2p-circuit";

        assertThat(warnings(read(EMBEDDED, TCP, "/ip6/::/tcp/4002/ws", "/ip4/0.0.0.0/udp/4001/quic-v1", relay)))
                .isEmpty();
    }

    @Test
    void anIgnoredAddressDoesNotClaimItsPort() {
        assertThat(read(EMBEDDED, TCP, TCP + "/tls/ws").listeners())
                .filteredOn(listener -> listener.section().equals("ipfs_connector.embedded"))
                .extracting(listener -> listener.address().toString())
                .containsExactly(TCP);
    }

    @Test
    void aHostWithoutASupportedAddressIsAFault() {
        assertThat(read(EMBEDDED, TCP + "/wss").faults())
                .singleElement()
                .asString()
                .contains("listen_multiaddresses: none of [" + TCP + "/wss] is supported");
    }
}
