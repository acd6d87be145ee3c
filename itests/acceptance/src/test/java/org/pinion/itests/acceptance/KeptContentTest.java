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
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** {@code ipfs gc} says what it has kept, and the commands that it prints erase that. */
@UsesSharedCluster({SharedClusters.Kind.CRDT, SharedClusters.Kind.RAFT})
@LongTest
class KeptContentTest {
    private static final Random RANDOM = new Random(7);

    @TempDir
    Path folder;

    private ContentCluster cluster;

    /** Returns what the collection says it has kept. */
    private String collect() {
        Program.Result result = cluster.peer(0).ctl("ipfs", "gc");
        assertThat(result.exitCode() == 0)
                .as(result.toString())
                .isEqualTo(cluster.peers().stream().allMatch(TestPeer::isRunning));
        assertThat(result.out()).doesNotContain("keep");
        return result.err();
    }

    private void awaitErased(TestPeer peer, ContentCluster.Content content) {
        cluster.await(peer.name() + " has erased " + content, () -> {
            String report = collect();
            return cluster.hasCopy(peer, content) ? "it has a copy: " + report : "";
        });
    }

    private ContentCluster.Content addAt(TestPeer holder) throws IOException {
        ContentCluster.Content content = cluster.add(cluster.peer(0), RANDOM, 50_000, 1, holder);
        cluster.awaitReplicated(content);
        return content;
    }

    /** Another small add also goes to a second peer if its holder is slow, and both then keep its blocks for an hour. */
    private ContentCluster.Content streamTo(TestPeer holder) throws IOException {
        byte[] bytes = new byte[50_000];
        RANDOM.nextBytes(bytes);
        String file = Files.write(folder.resolve("streamed"), bytes).toString();
        String cid = holder.ctl("add", "-Q", "--local", "--rmin=1", "--rmax=1", "--allocations=" + holder.id(), file)
                .expectSuccess()
                .strip();
        ContentCluster.Content content = new ContentCluster.Content(cid, bytes);
        cluster.awaitReplicated(content);
        return content;
    }

    private static void abandonAnUpload(TestPeer peer, boolean needsToken, ContentCluster.Content content)
            throws Exception {
        HttpRequest.Builder lookup = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + peer.apiPort() + "/add/lookup"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"upload\":\"abandoned\",\"peers\":[],\"blocks\":[\"" + content.cid() + "\"]}"));
        if (needsToken) {
            lookup.header("Authorization", "Bearer " + SharedClusters.ADMIN_TOKEN);
        }
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        assertThat(http.send(lookup.build(), HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("\"present\":true");
    }

    @Test
    void aRestartedMemberOfAMajorityErasesUnpinnedContentWhileAnotherIsOffline(SharedClusters shared) throws Exception {
        cluster = ContentCluster.of(shared.crdt(), folder);
        TestPeer a = cluster.peer(0);
        TestPeer b = cluster.peer(1);
        TestPeer c = cluster.peer(2);
        ContentCluster.Content erased = addAt(b);
        ContentCluster.Content wanted = addAt(b);
        cluster.awaitText(b, "/records/tables/members", c.id());
        c.stop();
        b.stop();
        b.start();
        try {
            a.ctl("pin", "rm", "--no-status", erased.cid()).expectSuccess();
            awaitErased(b, erased);
            assertThat(collect()).contains(c.name() + " may keep").doesNotContain("withheld-unpin");
            assertThat(cluster.hasCopy(b, wanted)).isTrue();
        } finally {
            c.start();

            cluster.awaitHealthy();
        }
        c.ctl("pin", "rm", "--no-status", wanted.cid()).expectSuccess();
        awaitErased(b, wanted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leasesAndUnpinnedAddsAreListedUntilTheyAreEnded(boolean raft, SharedClusters shared) throws Exception {
        cluster = ContentCluster.of(raft ? shared.raft() : shared.crdt(), folder);
        TestPeer a = cluster.peer(0);
        TestPeer b = cluster.peer(1);
        ContentCluster.Content leased = streamTo(b);
        ContentCluster.Content wanted = addAt(b);
        abandonAnUpload(a, raft, leased);
        a.ctl("pin", "rm", "--wait", leased.cid()).expectSuccess();
        Program.Result erasure = a.ctl("trash", "empty", leased.cid());
        assertThat(erasure.exitCode()).as(erasure.toString()).isNotZero();
        assertThat(erasure.out()).contains("not erased: " + b.name() + " keeps " + leased.cid());
        assertThat(collect()).contains(b.name() + " keeps upload-lease", "gc end-leases " + b.name());
        assertThat(cluster.hasCopy(b, leased)).isTrue();
        a.ctl("gc", "end-leases", b.name()).expectSuccess();
        a.ctl("trash", "empty", leased.cid()).expectSuccess();
        awaitErased(b, leased);

        Path file = Files.write(folder.resolve("part"), leased.bytes());
        String cid = b.ctl("add", "-Q", "--no-pin", "--rmin=1", "--rmax=1", "--allocations=" + b.id(), file.toString())
                .expectSuccess()
                .strip();
        ContentCluster.Content part = new ContentCluster.Content(cid, leased.bytes());
        assertThat(a.ctl("gc", "end-leases", b.name()).expectSuccess()).contains("Still kept");
        assertThat(collect()).contains(b.name() + " keeps unpinned-add");
        assertThat(cluster.hasCopy(b, part)).isTrue();
        a.ctl("gc", "end-leases", b.name(), "--force").expectSuccess();
        awaitErased(b, part);

        assertThat(collect()).doesNotContain(b.name() + " keeps u", b.name() + " keeps garbage", "may keep");
        assertThat(cluster.hasCopy(b, wanted)).isTrue();
    }
}
