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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A user's trash and what a credential has created last as long as they should. */
interface UndoRecipes extends OnTutorialCluster {
    private static Program.Result as(String token, TestPeer peer, String... words) {
        return peer.ctl(
                Stream.concat(Stream.of("--token", token), Stream.of(words)).toArray(String[]::new));
    }

    private static void assertRefused(Program.Result result, String reason) {
        assertThat(result.out() + result.err()).contains(reason);
        assertThat(result.exitCode()).isNotZero();
    }

    private static String newUser(TestPeer peer, String name, String role) {
        peer.ctl("users", "add", name).expectSuccess();
        return peer.ctl("tokens", "create", "--user", name, "--role", role, "--name", name)
                .expectSuccess()
                .strip();
    }

    private static S3Client s3(TestPeer peer, String variables) {
        String setup = peer.ctl("s3", "setup").expectSuccess();
        return S3Client.builder()
                .endpointOverride(URI.create(variable(setup, "AWS_ENDPOINT_URL")))
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(
                        variable(variables, "AWS_ACCESS_KEY_ID"), variable(variables, "AWS_SECRET_ACCESS_KEY"))))
                .build();
    }

    private static String variable(String lines, String name) {
        return lines.replaceAll("(?s).*" + name + "=(\\S+).*", "$1");
    }

    private static void overwrite(S3Client client, String bucket, int seed) {
        byte[] bytes = new byte[8_000_000];
        new Random(seed).nextBytes(bytes);
        client.putObject(put -> put.bucket(bucket).key("key"), RequestBody.fromBytes(bytes));
    }

    @Test
    default void aUserWhoseTrashIsAsLargeAsHerQuotaIsRefusedUntilSheEmptiesIt(@TempDir Path folder) throws IOException {
        TestPeer peer = cluster().a();
        String token = newUser(peer, "overwriter", "own");
        String neighbour = newUser(peer, "neighbour", "own");
        peer.ctl("quotas", "set", "--bytes", "20MB", "overwriter").expectSuccess();
        String file = Files.writeString(folder.resolve("note"), "refused while the trash is full")
                .toString();
        try (S3Client own = s3(peer, as(token, peer, "access-keys", "create").expectSuccess());
                S3Client other =
                        s3(peer, as(neighbour, peer, "access-keys", "create").expectSuccess())) {
            own.createBucket(create -> create.bucket("overwritten"));
            other.createBucket(create -> create.bucket("neighbours"));
            other.putObject(put -> put.bucket("neighbours").key("deleted"), RequestBody.fromString("the neighbour's"));
            other.deleteObject(delete -> delete.bucket("neighbours").key("deleted"));

            assertThatThrownBy(() -> IntStream.range(0, 19).forEach(seed -> overwrite(own, "overwritten", seed)))
                    .hasMessageContainingAll("in the trash, and the limit is 20.0 MB", "trash empty --user overwriter");
            assertRefused(as(token, peer, "add", file), "trash empty --user overwriter");
            assertRefused(as(token, peer, "add", "--name", "note", "--replace", file), "trash empty --user overwriter");
            assertThat(as(token, peer, "quotas", "ls").expectSuccess()).containsPattern("trash [0-9.]+ MB of 20.0 MB");
            own.deleteObject(delete -> delete.bucket("overwritten").key("key"));
            as(neighbour, peer, "add", file).expectSuccess();

            as(token, cluster().b(), "trash", "empty", "--user", "overwriter").expectSuccess();

            overwrite(own, "overwritten", 19);
            as(neighbour, peer, "trash", "restore", "neighbours/deleted").expectSuccess();
        } finally {
            peer.ctl("quotas", "rm", "overwriter").expectSuccess();
        }
    }

    @Test
    default void allThatAnAdministratorsTokenHasCreatedEndsWithIt() throws Exception {
        TestPeer peer = cluster().a();
        String leaked = newUser(peer, "leaker", "admin");
        String second = as(leaked, peer, "tokens", "create", "--role", "admin", "--name", "backdoor")
                .expectSuccess()
                .strip();
        String cid = peer.ctlWithInput("shared by an intruder", "add", "-Q", "--wait", "-")
                .expectSuccess()
                .strip();
        String link = URI.create(as(second, peer, "share", cid).expectSuccess().strip())
                .getRawPath();
        String invitation = as(second, peer, "peers", "invite").expectSuccess().strip();
        String receiver = "http://127.0.0.1:" + peer.port("gateway") + "/hook";
        as(second, peer, "webhooks", "create", "--event", "pin.failed", "backdoor", receiver)
                .expectSuccess();
        try (S3Client key = s3(peer, as(second, peer, "access-keys", "create").expectSuccess())) {
            key.listBuckets();

            assertThat(peer.ctl("tokens", "rm", "--user", "leaker", "leaker").expectSuccess())
                    .contains(
                            "token backdoor of leaker",
                            "access key PK",
                            "share link ",
                            "invitation ",
                            "webhook backdoor");

            assertRefused(as(second, peer, "whoami"), "has been revoked");
            assertThatThrownBy(key::listBuckets).hasMessageContaining("has been revoked");
            assertThat(Rest.send("GET", peer.port("gateway"), link).status()).isEqualTo(410);
            assertRefused(cluster().newMachine().service("init", "--join", invitation), "has ended");
            assertRefused(peer.ctl("webhooks", "test", "backdoor"), "has ended");
        } finally {
            peer.ctl("webhooks", "rm", "backdoor").expectSuccess();
        }
    }
}
