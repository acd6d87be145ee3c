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
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** {@code ls}, {@code cat} and {@code get} with two peers of the distribution, each of which holds a part of the content. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReadingTest {
    /** The exit code of curl for a transfer that ends early. */
    private static final int PARTIAL_FILE = 18;

    private static final String CREDENTIALS = "me:secret";

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static Path site;
    private static TestPeer reader;
    private static TestPeer holder;

    @BeforeAll
    static void addASite(SharedClusters shared) throws IOException {
        site = Files.createDirectories(folder.resolve("site/sub")).getParent();
        Files.writeString(site.resolve("sub/gr\u00fc\u00df e.txt"), "hello\n");
        Files.createSymbolicLink(site.resolve("link"), Path.of("sub"));
        Files.write(site.resolve("large.bin"), random(1));
        cluster = shared.crdt();
        reader = cluster.peer(0);
        holder = cluster.peer(1);
        holder.ctl(
                        "add",
                        "-r",
                        "--name",
                        "My site",
                        "--rmin",
                        "1",
                        "--rmax",
                        "1",
                        "--allocations",
                        holder.id(),
                        site.toString())
                .expectSuccess();
        awaitName("My site");
    }

    private static byte[] random(int seed) {
        byte[] data = new byte[6_000_000];
        new Random(seed).nextBytes(data);
        return data;
    }

    private static void awaitName(String name) {
        Await.until(
                name + " is in the pin set of the reader",
                Duration.ofSeconds(60),
                () -> reader.get("/allocations").body().contains('"' + name + '"') ? "" : "not yet",
                cluster::logs);
    }

    @Test
    @Order(1)
    void aPeerWithoutACopyReadsByNameInCtlAndTheShell() {
        assertThat(reader.ctl("ls", "My site").expectSuccess()).contains("6000000 large.bin", " link -> sub", " sub/");
        assertThat(reader.ctl("status", "My site").expectSuccess()).contains("My site");
        assertThat(reader.service("shell", "-c", "cluster:pin-owners 'My site'").expectSuccess())
                .contains("operator");
        reader.ctl("config", "diff", holder.name()).expectSuccess();
        reader.bash("""
                set -e
                ipfs-cluster-ctl get 'My site'
                diff -r --no-dereference 'My site' '%1$s'
                ipfs-cluster-ctl cat 'My site/large.bin' | cmp - '%1$s/large.bin'
                cid=$(ipfs-cluster-ctl get --car -o - 'My site' | ipfs-cluster-ctl add --format car -Q \\
                    --rmin 1 --rmax 1 --allocations %2$s -)
                # An upload keeps the name of the pin that it equals.
                ipfs-cluster-ctl pin add --no-status --name again --rmin 1 --rmax 1 --allocations %2$s "$cid" > /dev/null
                """.formatted(site, holder.id())).expectSuccess();
        awaitName("again");
        Path copy = folder.resolve("from-the-shell");
        assertThat(reader.service(
                                "shell",
                                "-c",
                                "cluster:get -q -o " + copy
                                        + " again; cluster:cat --length 4 'again/sub/gr\u00fc\u00df e.txt'")
                        .expectSuccess())
                .startsWith("hell");
        assertThat(copy.resolve("large.bin")).hasSameBinaryContentAs(site.resolve("large.bin"));
    }

    @Test
    @Order(2)
    void behindNginxAMissingBlockIsAnErrorAndTheDownloadResumesWhenItsHolderIsBack() throws Exception {
        // The reader gets the root and the first blocks; only the holder has the others.
        byte[] content = random(2);
        Path file = Files.write(folder.resolve("split.bin"), content);
        Path start = Files.write(folder.resolve("start.bin"), Arrays.copyOf(content, 4_000_000));
        reader.ctl("add", "--rmin", "1", "--rmax", "1", "--allocations", reader.id(), start.toString())
                .expectSuccess();
        String cid = holder.ctl(
                        "add", "-Q", "--rmin", "1", "--rmax", "1", "--allocations", holder.id(), file.toString())
                .expectSuccess()
                .strip();
        reader.bash("curl -sf 'http://127.0.0.1:%d/api/v0/block/stat?arg=%s' -X POST"
                        .formatted(reader.port("kuborpc"), cid))
                .expectSuccess();

        Path out = folder.resolve("out.bin");
        try (Nginx nginx = Nginx.start(folder, reader.apiPort())) {
            String ctl = "command ipfs-cluster-ctl --host " + nginx.multiaddr() + " ";
            holder.service("shell", "-c", "bundle:stop org.pinion.ipfsconnector.embedded")
                    .expectSuccess();
            try {
                for (String command : List.of("cat", "get -o " + out, "get --car -o -")) {
                    Program.Result result = reader.bash(
                            ctl + command + " --block-timeout 1s " + cid + " | tail -c 600 | tr -cd '[:print:]'");
                    assertThat(result.exitCode()).as(command).isNotZero();
                    assertThat(result.out() + result.err()).as(command).contains("is missing");
                }
                for (String route : List.of("cat", "tar", "car")) {
                    String url = nginx.url("/content/" + route + "?block-timeout=1s&path=" + cid);
                    assertThat(reader.bash("curl -s -o /dev/null '" + url + "'").exitCode())
                            .as(route)
                            .isEqualTo(PARTIAL_FILE);
                }
                assertThat(out).doesNotExist();

            } finally {
                holder.service("shell", "-c", "bundle:start org.pinion.ipfsconnector.embedded")
                        .expectSuccess();
            }
            holder.awaitReady();
            cluster.awaitAllPeersSeenBy(reader);
            assertThat(reader.bash(ctl + "get -o " + out + " " + cid).expectSuccess())
                    .contains("from an earlier run");
        }
        assertThat(out).hasBinaryContent(content);
    }

    @Test
    @Order(3)
    void readingNeedsTheCredentialsOfTheRestApi() throws Exception {
        ChangedSettings.apply(reader, "api.restapi.basic_auth_credentials", "{\"me\":\"secret\"}");
        Await.until(
                "the credentials are accepted",
                Duration.ofSeconds(30),
                () -> reader.ctl("--force-http", "--basic-auth", CREDENTIALS, "cat", "bafkqaatine")
                                .out()
                                .equals("hi")
                        ? ""
                        : "not yet",
                reader::log);
        for (String route : List.of("stat", "ls", "cat", "tar", "car")) {
            assertThat(reader.get("/content/" + route + "?path=bafkqaatine").status())
                    .isEqualTo(401);
        }
    }
}
