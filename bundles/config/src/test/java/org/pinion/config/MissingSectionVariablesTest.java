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
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.schema.ActiveSection;
import org.pinion.spi.config.internal.ConfigFiles;

class MissingSectionVariablesTest {
    private static final String ISSUER = "CLUSTER_OIDC_ISSUER";
    private static final String AUDIENCE = "CLUSTER_OIDC_AUDIENCE";
    private static final String URL = "https://id.example";
    private static final String OIDC = "org.pinion.access.oidc";

    @TempDir
    Path dir;

    @Test
    void variablesAddOidcAndAcmeAtTheStart() {
        Map<String, ActiveSection> active = PeerDir.fresh(dir)
                .active(
                        Map.of(),
                        ISSUER,
                        URL,
                        AUDIENCE,
                        "pins",
                        "CLUSTER_ACME_HOSTNAMES",
                        "pins.example.org",
                        "CLUSTER_ACME_AGREETOTERMS",
                        "true");
        assertThat(active).containsKey("org.pinion.api.acme");
        assertThat(active.get(OIDC).properties()).containsEntry("issuer", URL);
    }

    @Test
    void anIncompleteSectionIsRefusedAndEmptyVariablesAddNone() {
        PeerDir peer = PeerDir.fresh(dir);
        assertThat(peer.faults(ISSUER, URL)).anyMatch(fault -> fault.contains("audience"));
        assertThat(peer.active(Map.of(), ISSUER, "")).doesNotContainKey(OIDC);
    }

    @Test
    void variablesWithoutEffectAreReported() {
        assertThat(PeerDir.fresh(dir)
                        .set("api/restapi", "")
                        .read(
                                Map.of(),
                                "CLUSTER_GATEWAY_IDLETIMEOUT",
                                "1s",
                                "CLUSTER_RESTAPI_IDLETIMEOUT",
                                "1s",
                                "CLUSTER_OIDC_ISSUER_URL",
                                URL,
                                "CLUSTER_RAFT_COMMITRETRIES",
                                "1",
                                "CLUSTER_TRASH_RETENTION",
                                "1h")
                        .notes())
                .map(note -> note.replaceAll(" has no effect.*", ""))
                .containsExactlyInAnyOrder(
                        "warning: CLUSTER_GATEWAY_IDLETIMEOUT",
                        "warning: CLUSTER_RESTAPI_IDLETIMEOUT",
                        "warning: CLUSTER_OIDC_ISSUER_URL",
                        "CLUSTER_RAFT_COMMITRETRIES");
    }

    @Test
    void initWritesTheSectionsThatVariablesAddAndReportsTheOthers() throws IOException {
        Map<String, String> variables = Map.of(
                ISSUER, URL, AUDIENCE, "pins", "CLUSTER_TRASH_RETENTION", "7s", "CLUSTER_GATEWAY_IDLETIMEOUT", "1s");
        assertThat(new PeerFiles()
                        .init(
                                dir,
                                new ConfigFiles.InitOptions(
                                        "crdt", "pebble", "kubo", "", false, List.of(), false, variables))
                        .lines())
                .anyMatch(line -> line.contains("CLUSTER_GATEWAY_IDLETIMEOUT has no effect"));
        assertThat(new PeerDir(dir).service()).content().contains(URL, "7s").doesNotContain("gateway");
    }
}
