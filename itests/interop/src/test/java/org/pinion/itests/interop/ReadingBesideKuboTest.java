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
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.TestCluster;

/** Reading at peers beside Kubo nodes that are not connected to each other, in a cluster with a peer of the reference. */
@LongTest
class ReadingBesideKuboTest {
    @TempDir
    Path folder;

    @Test
    void anyPeerReadsShardedPinsAndShardedDirectories() throws Exception {
        Path tree = Files.createDirectory(folder.resolve("tree"));
        for (int i = 0; i < 60; i++) {
            Files.writeString(tree.resolve("file" + i), "content " + i);
        }
        byte[] large = new byte[5_000_000];
        new Random(1).nextBytes(large);
        Files.write(tree.resolve("large.bin"), large);

        try (MixedCluster cluster = new MixedCluster(folder, TestCluster.SECRET)) {
            // Neither node listens, so they cannot connect.
            KuboNode readers = cluster.kubo(
                    "reader-kubo", json -> json.withObject("/Addresses").putArray("Swarm"));
            KuboNode holders = cluster.kubo("holder-kubo", json -> {
                json.withObject("/Addresses").putArray("Swarm");
                json.withObject("/Import").put("UnixFSDirectoryMaxLinks", 10);
            });
            Member reader = beside(cluster, "reader", readers);
            Member holder = beside(cluster, "holder", holders);
            cluster.introduceAll();
            // MixedCluster.start would try to connect the nodes.
            cluster.members().forEach(Member::start);
            cluster.kubos().forEach(KuboNode::awaitReady);
            cluster.awaitWhole();

            // Kubo builds a HAMT, with leaves of 1 MiB, which are larger than one message between peers.
            String root = holders.ipfs("add", "-rQ", "--chunker", "size-1048576", tree.toString())
                    .strip();
            assertThat(holders.ipfs("dag", "get", root)).doesNotContain("\"Name\":\"file1\"");
            assertThat(reader.ourCtl("ls", root).expectSuccess().lines()).hasSize(61);
            assertSameTree(reader, root, tree);
            assertSameTree(holder, root, tree);
            Path car = folder.resolve("tree.car");
            reader.ourCtl("get", "--car", "-o", car.toString(), root).expectSuccess();
            assertThat(readers.ipfs("swarm", "peers")).isEmpty();
            assertThat(readers.has(root)).isFalse();
            assertThat(readers.ipfs("dag", "import", car.toString())).contains(root, "success");

            Files.writeString(tree.resolve("file0"), "changed");
            holder.ourCtl(
                            "add",
                            "-r",
                            "--shard",
                            "--shard-size",
                            "1000000",
                            "--rmin",
                            "1",
                            "--rmax",
                            "1",
                            "--name",
                            "shards",
                            tree.toString())
                    .expectSuccess();
            for (Member member : cluster.members()) {
                Await.until(
                        "the sharded pin has arrived",
                        MixedCluster.LIMIT,
                        () -> member.get("/allocations?filter=meta-pin").body().contains("shards") ? "" : "not yet",
                        cluster::logs);
                assertSameTree(member, "shards", tree);
            }

            Program.Result missing = reader.ourCtl("cat", "--block-timeout", "2s", RunningNode.NOBODY_HAS);
            assertThat(missing.exitCode()).isEqualTo(1);
            assertThat(missing.err()).contains(RunningNode.NOBODY_HAS + " is missing");
            Await.until(
                    "Kubo has stopped searching",
                    Duration.ofSeconds(20),
                    () -> readers.ipfs("bitswap", "wantlist").contains(RunningNode.NOBODY_HAS) ? "still wanted" : "",
                    cluster::logs);
        }
    }

    @Test
    void whatOnlyThePeerOfTheReferenceHoldsIsFetchedFromItsKubo() throws Exception {
        try (MixedCluster cluster = new MixedCluster(folder, TestCluster.SECRET)) {
            KuboNode kubo = cluster.kubo("their-kubo", json -> {});
            Member theirs = cluster.theirs("theirs", kubo, json -> {});
            Member ours = beside(cluster, "ours", cluster.kubo("our-kubo", json -> {}));
            cluster.introduceAll();
            cluster.start();
            String cid = kubo.add("only at the reference");

            assertThat(ours.ourCtl("cat", cid).expectSuccess()).isEqualTo("only at the reference");
            assertThat(theirs.ourCtl("cat", cid).err()).contains("it runs IPFS Cluster");
        }
    }

    private static Member beside(MixedCluster cluster, String name, KuboNode kubo) {
        return cluster.ours(name, json -> {
            json.withObject("/ipfs_connector").remove("embedded");
            json.withObject("/ipfs_connector/ipfshttp").put("node_multiaddress", kubo.apiAddress());
        });
    }

    private void assertSameTree(Member member, String target, Path original) throws IOException {
        Path copy = Files.createTempDirectory(folder, "copy");
        member.ourCtl("get", "-o", copy.toString(), target).expectSuccess();
        try (Stream<Path> files = Files.list(original)) {
            files.forEach(file -> assertThat(copy.resolve(file.getFileName())).hasSameBinaryContentAs(file));
        }
    }
}
