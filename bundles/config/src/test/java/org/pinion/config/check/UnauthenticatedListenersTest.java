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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.config.PeerDir;
import org.pinion.config.load.DaemonFlags;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.internal.ConfigFiles.Reading;

class UnauthenticatedListenersTest {
    private static final String USERS = "{\"u\":\"p\"}";

    @TempDir
    Path dir;

    private PeerDir peer(String consensus) {
        return PeerDir.fresh(dir, consensus).set("cluster/secret", "\"" + "ab".repeat(32) + "\"");
    }

    private static List<String> warnings(PeerDir peer, String... environment) {
        Reading reading = peer.read(Map.of(DaemonFlags.DAEMON, "true"), environment);
        assertThat(reading.faults()).isEmpty();
        return reading.notes().stream()
                .filter(note -> note.startsWith("warning:"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "restapi,http_listen_multiaddress,/ip4/0.0.0.0/tcp/1,true",
        "pinsvcapi,http_listen_multiaddress,/ip6/::/tcp/1,true",
        "ipfsproxy,listen_multiaddress,/dns4/peer.example/tcp/1,true",
        "kuborpc,listen_multiaddress,/ip4/0.0.0.0/tcp/1,true",
        "gateway,http_listen_multiaddress,/ip4/0.0.0.0/tcp/1,false",
        "restapi,http_listen_multiaddress,/ip4/127.0.0.2/tcp/1,false",
        "restapi,http_listen_multiaddress,/ip6/::1/tcp/1,false",
        "restapi,http_listen_multiaddress,/dns4/localhost/tcp/1,false",
        "ipfsproxy,listen_multiaddress,/unix/run/proxy,false"
    })
    void namesWritableListenersBeyondLoopback(String api, String key, String address, boolean named) {
        List<String> warnings = warnings(peer("crdt").set("api/" + api + "/" + key, "\"" + address + "\""));

        assertThat(warnings).hasSize(named ? 1 : 0).allMatch(line -> line.contains("api." + api + " at " + address));
    }

    @Test
    void aPasswordOnOneApiProtectsTheOthers() {
        PeerDir peer = peer("crdt").set("api/ipfsproxy/listen_multiaddress", "\"/ip4/0.0.0.0/tcp/1\"");

        assertThat(warnings(peer)).hasSize(1);
        assertThat(warnings(peer, "CLUSTER_RESTAPI_BASICAUTHCREDENTIALS", "u:p"))
                .isEmpty();
    }

    @Test
    void namesLoopbackListenersThatAreSetToNoneBesideAPasswordUntilEachIsProtected() {
        PeerDir peer = peer("crdt")
                .set("api/ipfsproxy/authentication", "\"none\"")
                .set("api/pinsvcapi/authentication", "\"none\"");
        assertThat(warnings(peer)).isEmpty();
        assertThat(warnings(peer, "CLUSTER_RESTAPI_BASICAUTHCREDENTIALS", "u:p"))
                .hasSize(2)
                .anyMatch(line -> line.contains("api.ipfsproxy at") && line.contains("/unix"))
                .anyMatch(line -> line.endsWith("set api.pinsvcapi.basic_auth_credentials in service.json"));

        peer.set("api/restapi/basic_auth_credentials", USERS)
                .set("api/restapi/http_listen_multiaddress", "\"/ip4/0.0.0.0/tcp/1\"")
                .set("api/pinsvcapi/basic_auth_credentials", USERS)
                .set("api/ipfsproxy/listen_multiaddress", "\"/unix/run/proxy\"");
        assertThat(warnings(peer)).isEmpty();
    }

    @Test
    void anInitialTokenOrAnIssuerProtectsTheListenersBeforeTheFirstStart() {
        PeerDir peer = peer("crdt").set("api/restapi/http_listen_multiaddress", "\"/ip4/0.0.0.0/tcp/1\"");

        assertThat(warnings(peer, "CLUSTER_USERS_INITIALTOKEN", "")).hasSize(1);
        assertThat(warnings(peer, "CLUSTER_USERS_INITIALTOKEN", "5e".repeat(32)))
                .isEmpty();
        assertThat(warnings(peer, "CLUSTER_OIDC_ISSUER", "https://issuer.example", "CLUSTER_OIDC_AUDIENCE", "cluster"))
                .isEmpty();
    }

    @Test
    void usersProtectEveryListenerThatIsNotSetToNone() throws IOException {
        PeerDir peer = peer("crdt").set("api/restapi/http_listen_multiaddress", "\"/ip4/0.0.0.0/tcp/1\"");
        assertThat(warnings(peer)).singleElement().asString().contains("create a token");

        Files.writeString(Files.createDirectories(dir.resolve("pinion")).resolve(ApiAuthentication.FILE), "tokens\n");
        assertThat(warnings(peer)).isEmpty();

        assertThat(warnings(peer.set("api/ipfsproxy/authentication", "\"none\"")))
                .singleElement()
                .asString()
                .contains("set api.ipfsproxy.authentication to \"auto\"");
    }

    @Test
    void requiredAuthenticationNamesTheOpenListenersBesideIt() {
        assertThat(warnings(peer("crdt").set("api/restapi/authentication", "\"required\"")))
                .hasSize(2)
                .noneMatch(line -> line.contains("api.restapi"));
    }

    @Test
    void namesTheClusterPortWhenAnyHostMayWrite() {
        assertThat(warnings(peer("raft"))).isEmpty();
        assertThat(warnings(peer("raft").set("cluster/secret", "\"\"")))
                .singleElement()
                .asString()
                .contains("cluster at /ip4/0.0.0.0/tcp/9096", "cluster.secret");

        PeerDir crdt = peer("crdt").set("cluster/secret", "\"\"");
        assertThat(warnings(crdt.set("consensus/crdt/trusted_peers", "[\"*\"]")))
                .hasSize(1);
        assertThat(warnings(crdt.set("consensus/crdt/trusted_peers", "[]"))).isEmpty();
    }
}
