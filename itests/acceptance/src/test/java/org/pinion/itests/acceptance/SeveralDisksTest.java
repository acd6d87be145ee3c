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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** The life of a disk in a running peer. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
@LongTest
class SeveralDisksTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MEGABYTE = 1_000_000;

    @TempDir
    Path folder;

    private final Random random = new Random(1);
    private ContentCluster cluster;
    private TestPeer peer;

    @Test
    void aDiskIsAddedFillsFailsReturnsAndIsDrained(SharedClusters clusters) throws Exception {
        cluster = ContentCluster.of(clusters.withUsers(), folder);
        cluster.reconfigure(json -> json.withObject("/ipfs_connector/embedded")
                .put("storage_max", "auto")
                .put("pin_timeout", "5s"));
        peer = cluster.peer(0);
        Path first = Files.createDirectory(folder.resolve("first"));
        Path second = Files.createDirectory(folder.resolve("second"));
        Path own = Path.of(disks().get(0).path("folder").asText());

        peer.ctl("disks", "add", "--capacity", "20MB", first.toString()).expectSuccess();
        wrongInputIsRefused(first);
        drainAndRemove(own);
        Content shared = cluster.add(peer, random, 6 * MEGABYTE, 2);
        Content single = cluster.add(peer, random, 6 * MEGABYTE, 1, peer);
        cluster.awaitReplicated(shared);
        cluster.awaitReplicated(single);
        awaitUsed(first, 12 * MEGABYTE);

        byte[] tooMuch = new byte[12 * MEGABYTE];
        random.nextBytes(tooMuch);
        Path file = Files.write(folder.resolve("too-much"), tooMuch);
        assertThat(peer.ctl("add", "--local", "--rmin=1", "--rmax=1", "--allocations=" + peer.id(), file.toString())
                        .out())
                .contains("disk full");
        peer.ctl("disks", "add", "--capacity", "60MB", second.toString()).expectSuccess();

        // An unmounted disk leaves an empty folder behind.
        Path unmounted = Files.move(first, folder.resolve("unmounted"));
        Files.createDirectory(first);
        awaitState(first, "failed");
        cluster.await(
                "the failure is reported",
                () -> expect(peer.get("/health/cluster").body(), "disk-failed"));
        awaitUsed(second, 6 * MEGABYTE);
        cluster.awaitReplicated(shared);
        assertThat(cluster.hasCopy(peer, shared)).isTrue();
        cluster.await(
                "the only copy stops counting",
                () -> ContentCluster.status(peer, single).equals("pinned") ? "pinned" : "");
        assertThat(peer.delete("/disks?folder=" + first).body()).contains("--force");

        peer.kill();
        peer.start();
        cluster.awaitHealthy();
        Content later = cluster.add(peer, random, MEGABYTE, 2);
        cluster.awaitReplicated(later);
        assertThat(peer.ctl("ipfs", "gc", "--local").expectSuccess()).doesNotContain("were kept");

        assertThat(first).isEmptyDirectory();
        Files.delete(first);
        Files.move(unmounted, first);
        awaitState(first, "active");
        cluster.awaitReplicated(single);

        drainAndRemove(first);
        Files.move(first, unmounted);
        assertThat(peer.ctl("disks", "ls").expectSuccess()).hasLineCount(2).contains(second.toString(), "60 MB");
        assertThat(peer.folder().resolve("service.json"))
                .content()
                .contains(second + "=60MB")
                .doesNotContain(first.toString());
        for (Content content : List.of(shared, single, later)) {
            assertThat(cluster.hasCopy(peer, content)).isTrue();
        }
        replaceDeadDisk(second, shared);

        // The peer outlives this test's folder.
        peer.ctl("disks", "add", own.toString()).expectSuccess();
        cluster.removeContent();
        drainAndRemove(second);
    }

    private void replaceDeadDisk(Path disk, Content replicated) throws Exception {
        Files.move(disk, folder.resolve("dead"));
        awaitState(disk, "failed");
        Files.createDirectory(disk);

        String commands =
                ManualSection.of("operate/recovery.md", "A disk has failed").block(0);
        new Runbook(List.of(peer)).run(commands.replace("/mnt/a", disk.toString()));

        awaitState(disk, "active");
        cluster.await("the copy is fetched again", () -> cluster.hasCopy(peer, replicated) ? "" : "not yet");
    }

    private void wrongInputIsRefused(Path disk) throws Exception {
        String before = Files.readString(peer.folder().resolve("service.json"));
        assertThat(peer.post("/disks?folder=relative").body()).contains("absolute path");
        assertThat(peer.post("/disks?folder=" + disk + "&capacity=4").body()).contains("at least 1MB");
        assertThat(peer.post("/disks?folder=" + disk + "/inside").body()).contains("overlap");
        assertThat(peer.post("/disks?folder=" + folder.resolve("absent")).status())
                .isEqualTo(400);
        assertThat(peer.post("/disks/drain?folder=" + folder.resolve("absent")).status())
                .isEqualTo(404);
        assertThat(peer.delete("/disks?force=true&folder=" + disk).body()).contains("is in use");
        assertThat(peer.folder().resolve("service.json")).hasContent(before);
    }

    private void drainAndRemove(Path disk) {
        peer.ctl("disks", "drain", disk.toString()).expectSuccess();
        awaitState(disk, "drained");
        peer.ctl("disks", "rm", disk.toString()).expectSuccess();
    }

    private JsonNode disks() throws Exception {
        return JSON.readTree(peer.get("/disks").body());
    }

    private JsonNode row(Path disk) throws Exception {
        return disks().valueStream()
                .filter(row -> row.path("folder").asText().equals(disk.toString()))
                .findFirst()
                .orElse(JSON.missingNode());
    }

    private void awaitState(Path disk, String state) {
        cluster.await(
                disk + " is " + state, () -> expect(row(disk).path("state").asText(), state));
    }

    private void awaitUsed(Path disk, long bytes) {
        cluster.await(
                disk + " has " + bytes + " bytes",
                () -> row(disk).path("used_bytes").asLong() >= bytes ? "" : disks().toString());
    }

    private static String expect(String text, String part) {
        return text.contains(part) ? "" : "got " + text;
    }
}
