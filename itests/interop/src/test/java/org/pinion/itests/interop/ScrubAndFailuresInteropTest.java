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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;

/** The scrub beside Kubo, and failed pins in a cluster with a peer of IPFS Cluster. */
class ScrubAndFailuresInteropTest {
    private static final String MISSING = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
    private static final int CHUNK = 256 << 10;

    @TempDir
    Path folder;

    @Test
    void kubosCorruptAndMissingBlocksAreRepairedAndOnlyWithAGoodCopy() throws Exception {
        try (MixedCluster cluster = new MixedCluster(folder, TestCluster.SECRET)) {
            // A smaller cache than Kubo's default only makes its eviction faster.
            KuboNode kubo = cluster.kubo(
                    "kubo", config -> config.withObject("/Datastore").put("BlockKeyCacheSize", 256));
            Member beside = cluster.ours("beside", json -> {
                json.withObject("/ipfs_connector").remove("embedded");
                json.withObject("/ipfs_connector/ipfshttp").put("node_multiaddress", kubo.apiAddress());
            });
            Member embedded = cluster.ours("embedded", json -> {});
            cluster.introduceAll();
            cluster.start();
            byte[] content = new byte[3 * CHUNK];
            new Random(1).nextBytes(content);
            Path file = Files.write(folder.resolve("content"), content);
            String cid = beside.ourCtl("add", "-Q", "--raw-leaves", "--wait", file.toString())
                    .expectSuccess()
                    .strip();
            Path corrupt = fileOf(Arrays.copyOfRange(content, 0, CHUNK));
            Path missing = fileOf(Arrays.copyOfRange(content, CHUNK, 2 * CHUNK));

            embedded.stop();
            DiskFaults.flipBit(corrupt, 100);
            Files.delete(missing);
            beside.ourCtl("scrub", "start", "beside").expectSuccess();
            await(cluster, beside, "/scrub?peer=beside", "\"state\":\"idle\"");
            assertThat(beside.ourCtl("scrub", "status", "beside").expectSuccess())
                    .contains("2 found, 0 repaired, 2 unrepairable");
            assertThat(corrupt).hasSize(CHUNK);

            embedded.start();
            cluster.awaitWhole();
            beside.ourCtl("scrub", "start", "beside").expectSuccess();
            await(cluster, beside, "/scrub?peer=beside", "\"found\":2,\"repaired\":2,\"unrepairable\":0");
            await(cluster, embedded, "/scrub/copies/" + cid, "beside: last verified");
            assertThat(corrupt).hasBinaryContent(Arrays.copyOfRange(content, 0, CHUNK));
            assertThat(kubo.ipfs("repo", "verify")).contains("all blocks validated");
            assertThat(missing).exists();
        }
    }

    @Test
    void failuresAndCopiesOfAReferencePeerCount() throws Exception {
        try (MixedCluster cluster = new MixedCluster(folder, TestCluster.SECRET)) {
            KuboNode kubo = cluster.kubo("kubo", config -> {});
            cluster.theirs(
                    "theirs",
                    kubo,
                    json -> json.withObject("/ipfs_connector/ipfshttp").put("pin_timeout", "1s"));
            Member ours = cluster.ours(
                    "ours",
                    json -> json.withObject("/ipfs_connector/embedded")
                            .put("pin_timeout", "1s")
                            .put("storage_max", "1KB"));
            cluster.introduceAll();
            cluster.start();
            String onlyTheirs = kubo.add("too much for the other peer ".repeat(100));
            ours.pin(MISSING);
            ours.pin(onlyTheirs);

            await(cluster, ours, "/failed?reason=not-found", "not-found on ours, theirs");
            await(cluster, ours, "/failed?reason=disk-full", "\"complete_copies\":1");
            Program.Result dropped = ours.ourCtl("failed", "drop", "--all");
            assertThat(dropped.exitCode()).isNotZero();
            assertThat(dropped.out()).contains(MISSING + " was dropped", "it has a complete copy on theirs");
            assertThat(ours.ourCtl("scrub", "status").expectSuccess()).contains("theirs: cannot scrub");
            assertThat(ours.ourCtl("failed", "drop", "--force", onlyTheirs).expectSuccess())
                    .contains("was dropped");
        }
    }

    private Path fileOf(byte[] block) throws IOException {
        for (Path file : DiskFaults.files(folder.resolve("kubo/repo/blocks"), ".*\\.data")) {
            if (Arrays.equals(Files.readAllBytes(file), block)) {
                return file;
            }
        }
        throw new AssertionError("Kubo has no file with that block");
    }

    private static void await(MixedCluster cluster, Member peer, String path, String text) {
        Await.until(
                path + " has " + text,
                Duration.ofSeconds(90),
                () -> {
                    String body = peer.get(path).body();
                    return body.contains(text) ? "" : "it is: " + body;
                },
                cluster::logs);
    }
}
