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
import java.io.Reader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongRun;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** The whole folder of a peer of each release opens, and every byte is read back. {@code stored/README.md} says how they were made. */
class StoredReleasesTest {
    private static final String UNPINNED = "QmXgHqTt2RgN1bbMDKbYnCwfin7eiGFmdUhQWTVt3SxAbG";

    @TempDir
    Path folder;

    private final Properties credentials = new Properties();
    private TestPeer peer;

    @ParameterizedTest
    @CsvSource({
        "crdt-71acb04, false, false",
        "raft-71acb04, false, false",
        "crdt-c2bafb6c, false, false",
        "raft-c2bafb6c, false, false",
        "crdt-2e5419c9, true, true",
        "raft-2e5419c9, true, false",
        "crdt-6667384f6, true, true",
        "raft-6667384f6, true, true"
    })
    void aStoredPeerHasAllItsContentAndTakesItsOwnBackup(String archive, boolean hasBuckets, boolean hasPlugin)
            throws Exception {
        LongRun.requireUnless(archive.endsWith("6667384f6") || archive.equals("crdt-71acb04"));
        try (TestPeer unpacked = new TestPeer("old", Files.createDirectory(folder.resolve("peer")))) {
            peer = unpacked;
            start(archive);

            peer.ctl("trash", "restore", UNPINNED).expectSuccess();
            if (hasBuckets) {
                await("S3 runs", () -> peer.ctl("buckets", "ls").err());
                peer.ctl("trash", "restore", "notes/deleted").expectSuccess();
                // This comes before the unpin below, which ends the link for good.
                assertLink();
            }
            peer.ctl("pin", "rm", "folder").expectSuccess();
            importBackup();
            await(
                    "all is pinned",
                    () -> peer.ctl("status", "--filter", "error,queued,pinning,unexpectedly_unpinned")
                            .expectSuccess());
            TestTrash.empty(peer);
            peer.ctl("ipfs", "gc").expectSuccess();

            assertPinsAndSite();
            assertUser();
            if (hasBuckets) {
                assertVersions();
                assertObjects();
            }
            if (hasPlugin) {
                assertPlugin();
            }
        }
    }

    private void start(String archive) throws Exception {
        Path file = Path.of(Objects.requireNonNull(getClass().getResource("/stored/" + archive + ".tgz"))
                .toURI());
        Program.script(RaftPeers.LIMIT, Map.of(), peer.folder(), "tar xzf " + file)
                .expectSuccess();
        try (Reader text = Files.newBufferedReader(peer.folder().resolve("credentials.properties"))) {
            credentials.load(text);
        }
        peer.keepShippedSettings().changeConfiguration(json -> {
            if (json.path("api").has("s3")) {
                json.withObject("/api/s3").put("http_listen_multiaddress", TeamPeer.address(TestPeer.freePort()));
            }
        });
        peer.with("CLUSTER_TOKEN", credentials.getProperty("admin")).start();
    }

    private void importBackup() {
        Path backup = peer.folder().resolve("backup");
        peer.ctl(
                        "state",
                        "import",
                        "--with-records",
                        "--recovery-secret-file",
                        backup.resolve("recovery-secret").toString(),
                        backup.resolve("pins.jsonl").toString())
                .expectSuccess();
    }

    private void assertPinsAndSite() {
        assertThat(cat(UNPINNED)).isEqualTo("unpinned");
        assertThat(cat("folder/text")).isEqualTo("in a folder");
        assertThat(cat("folder/large").equals(numberedChunks(5)))
                .as("the large file has its bytes")
                .isTrue();

        String site = peer.ctlJson("names", "ls").path("path").asText();
        assertThat(cat(site)).isEqualTo("second");
        peer.ctl("names", "rollback", "blog").expectSuccess();
        assertThat(cat(site)).isEqualTo("first");
    }

    private void assertUser() throws IOException, InterruptedException {
        TokenClient alice = new TokenClient(credentials.getProperty("alice"));

        assertThat(peer.anonymous("GET", "/allocations").status()).isEqualTo(401);
        assertThat(alice.require(peer, "GET", "/allocations")).hasLineCount(1).contains("\"name\":\"requested\"");
        assertThat(cat("requested")).isEqualTo("requested");
        assertThat(peer.ctlJson("quotas", "show", "alice").path("max_bytes").asLong())
                .isEqualTo(1_000_000_000);
    }

    private void assertLink() throws IOException, InterruptedException {
        assertThat(Rest.send("GET", peer.port("gateway"), credentials.getProperty("link") + "/text"))
                .isEqualTo(new Rest.Answer(200, "in a folder"));
    }

    private void assertVersions() {
        assertThat(cat("dump")).isEqualTo("dump 2");
        peer.ctl("versions", "rollback", "dump").expectSuccess();
        assertThat(cat("dump")).isEqualTo("dump 1");
    }

    private void assertPlugin() {
        await("the plugin runs", () -> peer.ctl("greet", "Ada").err());
        assertThat(peer.ctl("greet", "Ada").expectSuccess()).contains("Hallo, Ada");
        Path jar = folder.resolve("greeter.jar");
        peer.ctl("get", "--output", jar.toString(), "plugin greeter 1.0.0").expectSuccess();
        assertThat(jar).hasSameBinaryContentAs(peer.folder().resolve("deploy/cluster-greeter.jar"));
    }

    private void assertObjects() {
        try (S3Client s3 = S3Client.builder()
                .endpointOverride(URI.create("http://127.0.0.1:" + peer.port("s3")))
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(
                        credentials.getProperty("AWS_ACCESS_KEY_ID"),
                        credentials.getProperty("AWS_SECRET_ACCESS_KEY"))))
                .build()) {
            Map<String, String> objects = s3.listObjectsV2(list -> list.bucket("notes")).contents().stream()
                    .collect(Collectors.toMap(
                            object -> object.key(),
                            object -> s3.getObjectAsBytes(
                                            get -> get.bucket("notes").key(object.key()))
                                    .asUtf8String()));

            assertThat(numberedChunks(36).equals(objects.remove("parts")))
                    .as("the object from parts has its bytes")
                    .isTrue();
            assertThat(objects).isEqualTo(Map.of("a/object", "object", "deleted", "deleted"));
            assertThat(s3.headObject(head -> head.bucket("notes").key("a/object"))
                            .metadata())
                    .containsEntry("kind", "test");
        }
    }

    private String cat(String reference) {
        return peer.ctl("cat", reference).expectSuccess();
    }

    private void await(String what, Await.Condition condition) {
        Await.until(what, RaftPeers.LIMIT, condition, peer::log);
    }

    private static String numberedChunks(int count) {
        return IntStream.rangeClosed(1, count).mapToObj("%262144d"::formatted).collect(Collectors.joining());
    }
}
