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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;

/** The trash keeps its content for the whole retention. */
interface TrashRecipes extends OnTutorialCluster {
    @Test
    default void aCollectionSparesTheTrashAndOnlyAnErasureEndsIt(@TempDir Path folder) throws IOException {
        TestPeer a = cluster().a();
        Path file = randomFile(folder, 1);
        String cid = addAndUnpin(file);

        a.ctl("ipfs", "gc").expectSuccess();
        assertRestored(cid, file);

        a.ctl("pin", "rm", "--no-status", cid).expectSuccess();
        a.ctl("trash", "empty", cid).expectSuccess();
        Program.Result collected = a.ctl("ipfs", "gc");
        assertThat(collected.expectSuccess().split("CIDs:", -1))
                .as("each peer removes blocks")
                .filteredOn(ofPeer -> ofPeer.contains("    - "))
                .hasSameSizeAs(cluster().members());
        assertThat(a.ctl("trash", "restore", cid).toString()).contains("the trash has no pin");
    }

    @Test
    default void anAddThatDoesNotFitIsRefusedAndLeavesTheTrash(@TempDir Path folder) throws IOException {
        TestPeer a = cluster().a();
        cluster().members().forEach(TestTrash::empty);
        Path file = randomFile(folder, 20);
        String cid = addAndUnpin(file);
        try {
            setCapacity("100MB");

            Program.Result refused = a.ctlWithin(
                    Duration.ofMinutes(3), "add", "-Q", randomFile(folder, 200).toString());

            assertThat(refused.exitCode()).as(refused.toString()).isNotZero();
            assertThat(refused.out() + refused.err()).contains("the trash holds 1 pin with 20", "trash empty");
            assertRestored(cid, file);
        } finally {
            setCapacity("auto");
            cluster().members().forEach(peer -> a.ctl("gc", "end-leases", peer.name(), "--force"));
            a.ctl("pin", "rm", "--no-status", cid);
            a.ctl("trash", "empty");
            a.ctl("ipfs", "gc");
        }
    }

    @Test
    default void aDrainPassesTheOnlyCopyInTheTrashOn(@TempDir Path folder) throws IOException {
        TestPeer a = cluster().a();
        TestPeer c = cluster().c();
        Path file = randomFile(folder, 1);
        String cid = addAndUnpin(file, "--rmin=1", "--rmax=1", "--allocations=" + c.id());
        try {
            a.ctlWithin(Duration.ofMinutes(3), "peers", "drain", "--wait", c.id())
                    .expectSuccess();
            c.stop();
            assertRestored(cid, file);
        } finally {
            cluster().complete();
            a.ctl("peers", "resume", c.id()).expectSuccess();
        }
    }

    private static Path randomFile(Path folder, int megabytes) throws IOException {
        Path file = Files.createTempFile(folder, "random", "");
        byte[] megabyte = new byte[1_000_000];
        Random random = new Random();
        try (var out = Files.newOutputStream(file)) {
            for (int i = 0; i < megabytes; i++) {
                random.nextBytes(megabyte);
                out.write(megabyte);
            }
        }
        return file;
    }

    /** Returns the CID once every peer has it in its trash. */
    private String addAndUnpin(Path file, String... options) {
        TestPeer a = cluster().a();
        String cid = a.ctl(Stream.of(Stream.of("add", "-Q", "--wait"), Stream.of(options), Stream.of(file.toString()))
                        .flatMap(words -> words)
                        .toArray(String[]::new))
                .expectSuccess()
                .strip();
        awaitOnAll("/pins/" + cid + "?local=true", "\"status\":\"(pinned|remote)\"");
        awaitOnAll("/allocations/" + cid + "?size=true", "\"size\":[1-9]");
        a.ctl("pin", "rm", "--no-status", cid).expectSuccess();
        awaitOnAll("/pins/" + cid + "?local=true", "\"status\":\"unpinned\"");
        return cid;
    }

    private void awaitOnAll(String path, String regex) {
        for (TestPeer peer : cluster().members()) {
            Await.until(
                    peer.name() + " responds to " + path + " with " + regex,
                    Duration.ofMinutes(1),
                    () -> {
                        String body = peer.get(path).body();
                        return body.matches("(?s).*" + regex + ".*") ? "" : "it responds with " + body;
                    },
                    peer::log);
        }
    }

    private void assertRestored(String cid, Path file) {
        TestPeer a = cluster().a();
        a.ctl("trash", "restore", cid).expectSuccess();
        Path copy = file.resolveSibling("restored");
        a.ctl("get", "-o", copy.toString(), cid).expectSuccess();
        assertThat(copy).hasSameBinaryContentAs(file);
    }

    private void setCapacity(String capacity) {
        for (TestPeer peer : cluster().members()) {
            peer.reconfigure(json -> json.withObject("/ipfs_connector/embedded").put("storage_max", capacity));
        }
        awaitOnAll(
                "/gc/status",
                capacity.equals("auto") ? "(\"capacity_bytes\":\\d{10}.*){3}" : "(\"capacity_bytes\":100000000,.*){3}");
    }
}
