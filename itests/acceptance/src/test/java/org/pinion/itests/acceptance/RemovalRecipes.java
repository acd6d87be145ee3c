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

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;
import software.amazon.awssdk.services.s3.S3Client;

/** A removed machine has nothing left that works. */
interface RemovalRecipes extends OnTutorialCluster {
    @Test
    @Order(Order.DEFAULT + 10)
    default void aPeerThatIsRemovedInOrderErasesTheSecretsAndACopyOfThemAdmitsNobody() throws Exception {
        TestPeer a = cluster().a();
        TestPeer c = cluster().c();
        NodeContent content = NodeContent.add(a, "for members only", "--wait");
        String secret = clusterSecret(c);
        String recovery = recoverySecret(c);
        c.ctl("config", "set", "--peer", c.name(), "informer.disk.metric_ttl", "29s")
                .expectSuccess();
        assertThat(filesWith(c, secret)).contains("service.json", "service.json.old.0");
        assertThat(filesWith(c, recovery)).isNotEmpty();

        Program.Result removed = a.ctl("peers", "rm", c.id());

        removed.expectSuccess();
        assertThat(removed.err()).contains("has erased", "need an invitation").doesNotContain("eplaced");
        assertThat(c.awaitEnd()).isZero();
        cluster().forget(c);
        assertThat(filesWith(c, secret)).isEmpty();
        assertThat(filesWith(c, recovery)).isEmpty();
        assertThat(c.folder().resolve("operator.token")).doesNotExist();
        assertThat(c.folder().resolve("pinion/removed")).as(c::log).doesNotExist();
        assertThat(c.folder().resolve("removed-settings.json")).content().contains("29s");
        assertThat(List.of(clusterSecret(a), recoverySecret(a))).containsExactly(secret, recovery);

        c.service("init", "--private").expectSuccess();
        Path export = c.folder().resolve("pins.jsonl");
        c.service("state", "export", "-o", export.toString()).expectSuccess();
        assertThat(export).isEmptyFile();
        assertThat(Path.of(export + ".records")).doesNotExist();

        try (TestPeer intruder = cluster().newMachine()) {
            String consensus = cluster().isRaft() ? "raft" : "crdt";
            intruder.with("CLUSTER_SECRET", secret)
                    .service("init", "--private", "--consensus", consensus)
                    .expectSuccess();
            intruder.keepShippedSettings().startWithoutWaiting("--bootstrap", a.clusterAddress());
            awaitRefusal(a, intruder);
            // A Raft peer's log shows the refusal before its API opens.
            Await.until(
                    "the intruder's API",
                    RaftPeers.LIMIT,
                    () -> content.isStoredOn(intruder) ? "it has the content" : "",
                    intruder::log);
            intruder.stop();
            assertThat(filesWith(intruder, content.text())).isEmpty();
        }
    }

    private void awaitRefusal(TestPeer member, TestPeer intruder) {
        if (cluster().isRaft()) {
            Await.until(
                    "the leader refuses to add the intruder",
                    RaftPeers.LIMIT,
                    () -> intruder.log().contains("does not trust " + intruder.id()) ? "" : "not yet",
                    intruder::log);
            return;
        }
        // A member reports this once it has the peer's pings, which would have admitted it.
        awaitProblem(member, "does not trust " + intruder.id());
        // Its API may open after its first ping.
        Await.until(
                "the intruder knows that it is not admitted",
                RaftPeers.LIMIT,
                () -> {
                    String readiness = intruder.get("/health/ready").body();
                    return readiness.contains("has not admitted this peer") ? "" : "it says: " + readiness;
                },
                intruder::log);
    }

    @Test
    @Order(Order.DEFAULT + 11)
    default void aForcedRemovalReplacesTheSecretsThatTheMachineHas() throws Exception {
        TestPeer a = cluster().a();
        TestPeer b = cluster().b();
        TestPeer c = cluster().c();
        String secret = clusterSecret(c);
        String recovery = recoverySecret(c);
        String key = GatewayRecipes.newKey(a);
        String cid = NodeContent.add(a, "behind a link", "--wait").cid();
        String link = URI.create(a.ctl("share", cid).expectSuccess().strip()).getRawPath();

        Program.Result removed = a.ctl("peers", "rm", "--force", c.id());

        removed.expectSuccess();
        assertThat(removed.err()).contains("Replaced: the cluster secret", "Replaced: the recovery secret");
        assertThat(clusterSecret(b)).isEqualTo(clusterSecret(a)).isNotEqualTo(secret);
        assertThat(clusterSecret(c)).isEqualTo(secret);
        assertKeyWorksOnlyWithANewSecret(b, key);
        assertLinkWorksOnlyUnderANewUrl(b, link);
        Await.until(
                "the removed peer cannot connect",
                RaftPeers.LIMIT,
                () -> c.log().contains("compare cluster.secret") ? "" : "it is still connected",
                c::log);
        cluster().forget(c);
        awaitProblem(b, "recovery-secret-unsaved");
        String replaced = recoverySecret(b);
        assertThat(replaced).isNotEqualTo(recovery);
        assertThat(removed.err() + a.log()).doesNotContain(replaced, clusterSecret(a));
        assertThat(filesWith(c, replaced)).isEmpty();

        cluster().complete();
        assertThat(clusterSecret(cluster().c()))
                .as("the secret of an invited peer")
                .isEqualTo(clusterSecret(a));
    }

    private static void assertKeyWorksOnlyWithANewSecret(TestPeer peer, String variables) {
        try (S3Client former = GatewayRecipes.s3(peer, variables)) {
            assertThatThrownBy(former::listBuckets).hasMessageContaining("access-keys renew");
            String id = variables.replaceAll("(?s).*AWS_ACCESS_KEY_ID=(\\S+).*", "$1");
            try (S3Client renewed =
                    GatewayRecipes.s3(peer, peer.ctl("access-keys", "renew", id).expectSuccess())) {
                assertThat(renewed.listBuckets().buckets()).isNotEmpty();
            }
            assertThatThrownBy(former::listBuckets).hasMessageContaining("403");
        }
    }

    private static void assertLinkWorksOnlyUnderANewUrl(TestPeer peer, String path) throws Exception {
        String id = path.substring("/share/pinionlink_".length()).substring(0, 16);
        URI renewed = URI.create(peer.ctl("share", "renew", id).expectSuccess().strip());
        assertThat(Rest.send("GET", renewed.getPort(), renewed.getRawPath()).status())
                .isEqualTo(200);
        assertThat(Rest.send("GET", renewed.getPort(), path).status()).isEqualTo(404);
    }

    private static String clusterSecret(TestPeer peer) {
        return peer.configuration().at("/cluster/secret").asText();
    }

    private static String recoverySecret(TestPeer peer) {
        return peer.ctl("secrets", "recovery").expectSuccess().strip();
    }

    private static void awaitProblem(TestPeer peer, String text) {
        Await.until(
                peer.name() + " reports " + text,
                RaftPeers.LIMIT,
                () -> {
                    String health = peer.get("/health/cluster").body();
                    return health.contains(text) ? "" : health;
                },
                peer::log);
    }

    private static List<String> filesWith(TestPeer peer, String text) {
        return peer.bash("grep -rlsF -D skip --exclude-dir=cache -e '" + text + "' . | cut -c3-")
                .out()
                .lines()
                .toList();
    }
}
