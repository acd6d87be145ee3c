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
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Links;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Tokens and their revocation on real peers: connected, across a partition, with a full disk, and after the import of an old backup. */
@LongTest
class RevocationTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String REVOKED = "has been revoked";

    @Nested
    class UnderCrdt extends Scenario {
        UnderCrdt() {
            super(false);
        }
    }

    @Nested
    class UnderRaft extends Scenario {
        UnderRaft() {
            super(true);
        }
    }

    /** The cases share one cluster and run in order. The last one needs the revocations of the first, and stops the peers. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    @SuppressWarnings("NullAway.Init") // JUnit calls start first
    abstract static class Scenario {
        private final boolean raft;
        private final Links links = new Links();
        private Path folder;
        private Path backup;
        private Optional<SmallDisk> disk = Optional.empty();
        private RaftPeers peers = new RaftPeers(List.of());

        /** Its datastore is on the small disk, if this machine can mount one. */
        private TestPeer full;

        /** The peer that the partition cuts off. */
        private TestPeer cutOff;

        private TestPeer healthy;

        /** Under Raft the leader. It is never the peer that is cut off. */
        private TestPeer writer;

        private TokenClient admin;
        private TokenClient ci;
        private TokenClient laptop;

        Scenario(boolean raft) {
            this.raft = raft;
        }

        @BeforeAll
        void start(@TempDir Path temporary) throws Exception {
            folder = temporary;
            peers = raft
                    ? RaftPeers.of(3, folder, RaftPeers::impatient)
                    : new RaftPeers(TestCluster.of(2, folder, json -> {}).peers());
            full = peers.all().get(1);
            disk = SmallDisk.mount(Files.createDirectory(folder.resolve("disk")), 120);
            disk.ifPresent(small -> full.changeConfiguration(json -> json.putObject("datastore")
                    .putObject("rocksdb")
                    .put("folder", small.folder().toString())));
            peers.behind(links).start();
            writer = raft ? peers.leader(full) : peers.all().get(0);
            // CRDT needs no third peer for a quorum.
            cutOff = raft ? peers.besides(writer, full) : full;
            healthy = peers.besides(cutOff, full);

            admin = firstAdministrator(writer);
            admin.require(writer, "POST", "/users/alice");
            admin.require(writer, "POST", "/users/bob");
            ci = admin.create(writer, "alice", "add", "ci");
            laptop = admin.create(writer, "alice", "own", "laptop");
            for (TestPeer peer : peers.all()) {
                laptop.awaitAnswer(peer, "token laptop", LIMIT);
                ci.awaitAnswer(peer, "token ci", LIMIT);
                assertThat(peer.get("/id").status()).isEqualTo(401);
            }
            backup = folder.resolve("pins.jsonl");
            writer.ctl("--token", admin.token(), "state", "export", "--file", backup.toString())
                    .expectSuccess();
        }

        @AfterAll
        void stop() throws Exception {
            peers.close();
            links.close();
            if (disk.isPresent()) {
                disk.get().close();
            }
        }

        @Test
        @Order(1)
        void aRevocationReachesConnectedPeersAndAPartitionedOneWhenItReturns() throws Exception {
            TestPeer connected = raft ? peers.besides(writer, cutOff) : writer;
            admin.require(connected, "DELETE", "/tokens/ci");
            peers.all().forEach(peer -> ci.awaitAnswer(peer, REVOKED, Duration.ofSeconds(10)));

            admin.require(writer, "POST", "/users/carol");
            TokenClient carol = admin.create(writer, "carol", "own", "desk");
            admin.require(writer, "POST", "/quotas/carol?pins=1");
            awaitQuota(carol, "\"max_pins\":1");

            RaftPeers.cutOff(links, cutOff);
            admin.require(writer, "DELETE", "/users/alice");
            laptop.awaitAnswer(connected, REVOKED, LIMIT);
            assertThat(laptop.send(cutOff, "GET", "/whoami").status())
                    .as("the partitioned peer cannot know")
                    .isEqualTo(200);
            List<TokenClient> revoked = new ArrayList<>(List.of(ci, laptop));
            if (raft) {
                assertThat(admin.send(cutOff, "DELETE", "/users/bob").status())
                        .as("a write without a quorum")
                        .isGreaterThanOrEqualTo(500);
                healWhileBothSidesAskForTheLastPinOfAQuota(carol);
            } else {
                revoked.add(admin.create(cutOff, "alice", "admin", "late"));
                links.allow((from, to) -> true);
            }
            peers.all().forEach(peer -> revoked.forEach(client -> client.awaitAnswer(peer, REVOKED, LIMIT)));

            writer.ctl("--token", admin.token(), "state", "import", "--with-records", backup.toString())
                    .expectSuccess();
            revoked.forEach(client -> assertRevoked(client, writer));
        }

        /** The minority gets nothing, even if its request is still waiting when the partition ends. */
        private void healWhileBothSidesAskForTheLastPinOfAQuota(TokenClient carol) throws Exception {
            String minority = RaftPeers.cid("minority");
            HttpRequest request = TeamPeer.request(carol.token(), cutOff.apiPort(), "/pins/" + minority)
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            CompletableFuture<HttpResponse<Void>> isolated =
                    RunningNode.CLIENT.sendAsync(request, HttpResponse.BodyHandlers.discarding());
            carol.require(writer, "POST", "/pins/" + RaftPeers.cid("majority"));
            links.allow((from, to) -> true);

            assertThat(isolated.get().statusCode()).isNotEqualTo(200);
            awaitQuota(carol, "\"pins\":1,");
            assertThat(admin.send(writer, "GET", "/allocations/" + minority).status())
                    .isEqualTo(404);
        }

        private void awaitQuota(TokenClient carol, String text) {
            Await.until(
                    "the quota has " + text,
                    LIMIT,
                    () -> {
                        String quota = carol.require(cutOff, "GET", "/quotas/carol");
                        return quota.contains(text) ? "" : "it is " + quota;
                    },
                    cutOff::log);
        }

        @Test
        @Order(2)
        void aPeerThatCannotStoreARevocationStillRefusesTheToken() throws Exception {
            assumeTrue(disk.isPresent());
            admin.require(healthy, "POST", "/users/dora");
            TokenClient job = admin.create(healthy, "admin", "add", "job");
            TokenClient phone = admin.create(healthy, "dora", "own", "phone");
            job.awaitAnswer(full, "token job", LIMIT);
            phone.awaitAnswer(full, "token phone", LIMIT);

            Path filler = disk.orElseThrow().fill();
            // The datastore looks at its disk once per mebibyte that is written.
            byte[] content = new byte[4 << 20];
            new Random(1).nextBytes(content);
            Path file = Files.write(folder.resolve("file"), content);
            assertThat(full.ctl("--token", admin.token(), "add", "--local", file.toString())
                            .out())
                    .contains("disk full");

            admin.require(healthy, "DELETE", "/tokens/job");
            admin.require(healthy, "DELETE", "/users/dora");
            assertRevoked(job, full);
            assertRevoked(phone, full);
            assertThat(admin.require(full, "GET", "/users"))
                    .as("the records of the full peer")
                    .contains("dora");

            Files.delete(filler);
            Await.until(
                    "the removal of the user is stored",
                    LIMIT,
                    () -> {
                        String users = admin.require(full, "GET", "/users");
                        return users.contains("dora") ? users : "";
                    },
                    full::log);
        }

        @Test
        @Order(3)
        void anOldBackupThatIsImportedOfflineUndoesNoRevocation() throws Exception {
            peers.all().forEach(TestPeer::stop);
            if (!raft) {
                healthy.start();
                assertThat(admin.send(healthy, "GET", "/whoami").body())
                        .contains("cannot tell yet", "peers-rm --force");
                healthy.service("shell", "-c", "cluster:peers-rm --force " + full.id())
                        .expectSuccess();
                admin.awaitAnswer(healthy, "token admin", LIMIT);
                healthy.stop();
            }
            if (raft) {
                healthy.changeConfiguration(json -> json.putObject("consensus").putObject("raft"));
            }
            healthy.service("state", "cleanup", "-f").expectSuccess();
            healthy.service("state", "import", "-f", backup.toString()).expectSuccess();
            healthy.start();

            admin.awaitAnswer(healthy, "token admin", LIMIT);
            assertRevoked(ci, healthy);
            assertRevoked(laptop, healthy);
        }
    }

    private static void assertRevoked(TokenClient client, TestPeer peer) {
        client.awaitAnswer(peer, REVOKED, Duration.ofSeconds(2));
    }

    private static TokenClient firstAdministrator(TestPeer peer) {
        Await.until(
                "a user can be added",
                LIMIT,
                () -> {
                    Rest.Answer answer = peer.post("/users/admin");
                    return answer.status() == 200 || answer.status() == 409 ? "" : answer.toString();
                },
                peer::log);
        // An export without pins cannot be imported.
        peer.ctl("pin", "add", "--no-status", "bafkqaaa").expectSuccess();
        Program.Result created = peer.ctl("tokens", "create", "--user", "admin", "--role", "admin", "--name", "admin");
        assertThat(created.expectSuccess()).matches("pinion_\\w+\n");
        assertThat(created.err()).contains("authentication is now on");
        return new TokenClient(created.out().strip());
    }
}
