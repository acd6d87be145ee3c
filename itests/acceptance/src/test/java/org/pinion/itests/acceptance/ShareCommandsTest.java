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

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;
import org.pinion.json.model.links.NewShareLink;
import org.pinion.json.model.links.ShareLink;

/** Share links through ipfs-cluster-ctl and the Java client, read at a peer that has no copy. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
class ShareCommandsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TokenClient ADMIN = new TokenClient(SharedClusters.ADMIN_TOKEN);

    private TestPeer holder;
    private TestPeer other;

    @BeforeEach
    void addAReport(SharedClusters shared, @TempDir Path folder) throws IOException {
        holder = shared.withUsers().peer(0);
        other = shared.withUsers().peer(1);
        Path report = Files.createDirectory(folder.resolve("report"));
        Files.writeString(report.resolve("summary für all.txt"), "all is well");
        Files.writeString(report.resolve("salaries.txt"), "confidential");
        holder.ctl(
                        "add",
                        "-r",
                        "--wait",
                        "--name",
                        "report",
                        "--rmin",
                        "1",
                        "--rmax",
                        "1",
                        "--allocations",
                        holder.id(),
                        report.toString())
                .expectSuccess();
    }

    private void awaitAnswer(String path, String text) {
        Await.until(
                "the gateway answers with " + text,
                LIMIT,
                () -> {
                    Rest.Answer answer = Rest.send("GET", other.port("gateway"), path);
                    return answer.body().contains(text) ? "" : answer.toString();
                },
                other::log);
    }

    @Test
    void aLinkReadsOneFileUntilItIsRevoked() throws Exception {
        Program.Result shared = holder.ctl("share", "report/summary für all.txt", "--expire-in", "7d");
        String path = URI.create(shared.expectSuccess().strip()).getRawPath();
        String id = path.substring("/share/pinionlink_".length()).substring(0, 16);

        awaitAnswer(path, "all is well");
        awaitAnswer(path.substring(0, path.lastIndexOf('/')) + "/salaries.txt", "outside of what the link shares");
        assertThat(shared.err()).contains("share rm " + id);
        assertThat(holder.ctl("share", "ls").expectSuccess())
                .contains(id, "summary für all.txt")
                .doesNotContain("pinionlink_");

        holder.ctl("share", "rm", id).expectSuccess();

        awaitAnswer(path, "has been revoked");
        assertThat(holder.ctl("share", "ls").expectSuccess()).doesNotContain(id);
    }

    @Test
    void theJavaClientsLinkToAFolderExpires() {
        ClientSettings settings = ClientSettings.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/" + holder.apiPort()));
        try (ClusterClient client = new ClusterClient(settings.withToken(ADMIN.token()))) {
            NewShareLink lasting = client.shares().create("report", Duration.ofHours(1));
            NewShareLink brief = client.shares().create("report", Duration.ofSeconds(2));

            awaitAnswer(lasting.path() + "/salaries.txt", "confidential");
            awaitAnswer(brief.path() + "/salaries.txt", "expired");
            assertThat(client.shares().list())
                    .extracting(ShareLink::id)
                    .contains(lasting.id())
                    .doesNotContain(brief.id());
            client.shares().revoke(lasting.id());
            awaitAnswer(lasting.path() + "/salaries.txt", "has been revoked");
        }
    }
}
