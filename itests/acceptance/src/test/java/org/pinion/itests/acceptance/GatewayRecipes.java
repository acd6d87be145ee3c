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

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketCannedACL;

/** The gateway and public prefixes open what the operator meant, and nothing else. */
interface GatewayRecipes extends OnTutorialCluster {
    /** Runs while the first peer is alone, and in an upgraded cluster under the earlier release. */
    static void prepare(TestPeer first) {
        if (first.configuration().at("/api/s3").isMissingNode()) {
            first.ctl("s3", "setup", "--listen", TeamPeer.address(0)).expectSuccess();
        }
        first.ctl("users", "add", "publisher").expectSuccess();
        try (S3Client owner = s3(first, newKey(first))) {
            for (String bucket : List.of("by-name", "by-pattern", "by-acl", "reclosed")) {
                owner.createBucket(create -> create.bucket(bucket));
                for (String key : List.of("media/a", "media-internal/a")) {
                    owner.putObject(put -> put.bucket(bucket).key(key), RequestBody.fromString(bucket + "/" + key));
                }
            }
            first.ctl("buckets", "set", "--public-prefix", "media", "by-name").expectSuccess();
            first.ctl("buckets", "set", "--public-prefix", "media/*", "by-pattern")
                    .expectSuccess();
            first.ctl("buckets", "set", "--allow-public", "by-acl").expectSuccess();
            owner.putBucketAcl(set -> set.bucket("by-acl").acl(BucketCannedACL.PUBLIC_READ));
            first.ctl("buckets", "set", "--public-prefix", "media/", "reclosed").expectSuccess();
            first.ctl("buckets", "set", "--private", "reclosed").expectSuccess();
            Files.writeString(limitedKey(first), newKey(first, "--bucket=reclosed", "--prefix=media"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path limitedKey(TestPeer peer) {
        return peer.folder().resolveSibling("media-key.env");
    }

    static String newKey(TestPeer peer, String... limits) {
        List<String> words = new ArrayList<>(List.of("access-keys", "create", "--user=publisher"));
        words.addAll(List.of(limits));
        return peer.ctl(words.toArray(String[]::new)).expectSuccess();
    }

    private static URI s3Url(TestPeer peer) {
        return URI.create(peer.ctl("s3", "setup").expectSuccess().replaceAll("(?s).*AWS_ENDPOINT_URL=(\\S+).*", "$1"));
    }

    static S3Client s3(TestPeer peer, String variables) {
        return S3Client.builder()
                .endpointOverride(s3Url(peer))
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(
                        variables.replaceAll("(?s).*AWS_ACCESS_KEY_ID=(\\S+).*", "$1"),
                        variables.replaceAll("(?s).*AWS_SECRET_ACCESS_KEY=(\\S+).*", "$1"))))
                .build();
    }

    @Test
    default void aPublicPrefixOpensItsFolderAndNoNeighbour() throws Exception {
        int port = s3Url(cluster().a()).getPort();

        for (String bucket : List.of("by-name", "by-pattern")) {
            assertThat(Rest.send("GET", port, "/" + bucket + "/media/a").body()).isEqualTo(bucket + "/media/a");
            assertThat(Rest.send("GET", port, "/" + bucket + "/media-internal/a")
                            .status())
                    .isEqualTo(403);
        }
    }

    @Test
    default void aBucketsPublicAclOpensItsListingAndNoObject() throws Exception {
        int port = s3Url(cluster().a()).getPort();

        assertThat(Rest.send("GET", port, "/by-acl").body()).contains("<Key>media/a</Key>");
        assertThat(Rest.send("GET", port, "/by-acl/media/a").status()).isEqualTo(403);
    }

    @Test
    default void aKeyForAFolderOpensNoNeighbour() throws IOException {
        TestPeer peer = cluster().a();
        try (S3Client limited = s3(peer, Files.readString(limitedKey(peer)))) {
            assertThat(limited.getObjectAsBytes(get -> get.bucket("reclosed").key("media/a"))
                            .asUtf8String())
                    .isEqualTo("reclosed/media/a");
            assertThatThrownBy(() -> limited.getObjectAsBytes(
                            get -> get.bucket("reclosed").key("media-internal/a")))
                    .hasMessageContaining("limited to media/*");
        }
    }

    @Test
    default void aUserCannotPublishABucketOfWhichAnAdministratorOnceOpenedAFolder() {
        TestPeer peer = cluster().a();
        String everything = """
                {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::reclosed/*"}}
                """;
        try (S3Client owner = s3(peer, newKey(peer))) {
            assertThatThrownBy(() ->
                            owner.putBucketPolicy(set -> set.bucket("reclosed").policy(everything)))
                    .hasMessageContaining("buckets set --allow-public reclosed");
        }
    }

    @Test
    default void aGatewayWithoutSettingsRelaysNothingAndGivesAVisitorOnlyLinks() throws Exception {
        TestPeer peer = cluster().a();
        String cid = peer.ctlWithInput("for the gateway", "add", "-Q", "--wait", "-")
                .expectSuccess()
                .strip();
        JsonNode shipped = peer.configuration().at("/api/gateway");
        int port = peer.port("gateway");
        peer.reconfigure(json ->
                json.withObject("/api").putObject("gateway").put("http_listen_multiaddress", TeamPeer.address(port)));
        try {
            String link =
                    URI.create(peer.ctl("share", cid).expectSuccess().strip()).getRawPath();

            assertThat(Rest.send("GET", port, link).body()).isEqualTo("for the gateway");
            assertThat(Rest.send("GET", port, "/ipfs/" + cid).status()).isEqualTo(401);
            assertThat(Rest.send("GET", port, "/ipfs/" + cid, peer.token()).body())
                    .isEqualTo("for the gateway");
            // This CID contains its block, so only the scope can keep the gateway from serving it.
            assertThat(Rest.send("GET", port, "/ipfs/bafkqablsmvwgc6i", peer.token())
                            .status())
                    .isEqualTo(404);
        } finally {
            peer.reconfigure(json -> json.withObject("/api").set("gateway", shipped));
        }
    }
}
