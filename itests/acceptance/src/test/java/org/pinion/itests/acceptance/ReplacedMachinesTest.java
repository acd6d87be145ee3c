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

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/**
 * No machine is special: members, policy, users, webhooks and the key of a site outlive each machine, and with a backup and the
 * recovery secret all of them. No peer is ever open to a client without a token.
 */
@LongTest
class ReplacedMachinesTest {
    private static final String RECOVERY_SECRET = "CLUSTER_RECOVERY_SECRET";
    private static final String WRONG_SECRET = "ab".repeat(32);
    private static final String WEBHOOK_PATH = "/hunter2";

    @TempDir
    Path folder;

    private final AnonymousClient anonymous = new AnonymousClient();
    private final Map<TestPeer, Integer> gatewayPorts = new HashMap<>();
    private final List<TestPeer> members = new ArrayList<>();
    private WebhookReceiver receiver;
    private TokenClient admin;
    private TokenClient alice;
    private NodeContent notes;
    private String site;
    private String recoverySecret;
    private String formerSecret;

    @BeforeEach
    void receiveWebhooks() throws IOException {
        receiver = new WebhookReceiver();
    }

    @AfterEach
    void stopAll() {
        receiver.close();
        anonymous.close();
        gatewayPorts.keySet().forEach(TestPeer::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void aClusterOutlivesAllItsMachinesAndStaysClosed(String consensus) throws Exception {
        TestPeer first = found(consensus).start();
        if (consensus.equals("raft")) {
            theSecretAloneOpensNoApiOnTheClusterPort(first);
        }
        createUsers(first);
        anonymous.start();
        TestPeer second = joinWhileTheInviterIsSilent(first);
        fill(first);

        TestPeer third = join(second);
        members.remove(first);
        first.kill();
        if (consensus.equals("raft")) {
            aMemberKeepsItsLogAfterItsFirstStart(third);
        }
        aFounderWithANewDiskIsClosedUntilItReachesAMember(first, consensus);
        TestPeer fourth = join(second);
        remove(first);
        awaitHealthy();
        assertServes("first version");
        remove(second);
        awaitHealthy();
        assertServes("first version");
        assertThat(publish(fourth, "second version")).isEqualTo(site);
        assertServes("second version");

        formerSecret = recoverySecret;
        recoverySecret = ctl(fourth, "secrets", "rotate-recovery");
        String export = folder.resolve("pins.jsonl").toString();
        assertThat(fourth.ctl("state", "export", "--file", export).err()).contains("secrets recovery");
        ctl(fourth, "names", "rm", "blog");
        ctl(fourth, "state", "import", "--with-records", export);
        assertServes("second version");
        // The simulator's SealingTest restores a backup under Raft too, and RaftRunbooksTest imports records into real
        // Raft peers.
        if (consensus.equals("crdt")) {
            aBackupOutlivesAllMachines(export);
        }
        assertThat(anonymous.admitted()).isEmpty();
    }

    /** The cluster is public and has no token yet, so its API on loopback needs none. */
    private void theSecretAloneOpensNoApiOnTheClusterPort(TestPeer peer) throws Exception {
        assertThat(peer.post("/pins/bafkqaaa").status()).isEqualTo(200);
        String secret = peer.configuration().at("/cluster/secret").asText();
        String[] unpin = {"--host", peer.clusterAddress(), "--secret", secret, "pin", "rm", "bafkqaaa"};

        assertThat(Program.ours(Map.of(), folder, "ipfs-cluster-ctl", unpin).out())
                .contains("Code: 401");
        assertThat(peer.delete("/pins/bafkqaaa").status()).isEqualTo(200);
    }

    private void aBackupOutlivesAllMachines(String export) throws Exception {
        loseAllMachines();
        String backup = restoreWhileItRuns(found("crdt"), export).toString();
        loseAllMachines();
        TestPeer restored = found("crdt");
        // Only its invitation can then make the next peer a writer.
        restored.changeConfiguration(json -> json.withObject("/consensus/crdt").put("admit_by_secret", false));
        restoreBeforeItStarts(restored, backup);
        // A backup has no blocks, so the content is added again.
        TestPeer last = join(restored);
        addNotes(last);
        assertThat(publish(last, "third version")).isEqualTo(site);
        assertServes("third version");
    }

    private TestPeer found(String consensus) {
        return init("init", "--ipfs", "embedded", "--consensus", consensus);
    }

    private void fill(TestPeer peer) throws Exception {
        ctl(peer, "config", "set", "cluster", "{\"replication_factor_min\":2,\"replication_factor_max\":2}");
        ctl(peer, "config", "set", "maintenance.trash.retention", "77h");
        admin.require(peer, "POST", "/webhooks/ci?url=" + receiver.url(WEBHOOK_PATH));
        addNotes(peer);
        site = publish(peer, "first version");
        recoverySecret = ctl(peer, "secrets", "recovery");
    }

    private TestPeer joinWhileTheInviterIsSilent(TestPeer inviter) throws Exception {
        Program.Result invitation = inviter.with("CLUSTER_TOKEN", admin.token()).ctl("peers", "invite");
        String word = invitation.expectSuccess().strip();
        assertThat(word).matches("pinion1_\\w+");
        assertThat(invitation.err()).contains("init --join INVITATION");
        TestPeer invited = init("init", "--join", word);
        TestPeer late = new TestPeer("late", folder.resolve("late"));
        assertThat(late.service("init", "--join", word).err()).contains("already used");
        assertThat(late.folder()).doesNotExist();

        assertClosedWhileSilent(invited, List.of(inviter));

        invited.awaitReady();
        awaitMembers();
        return invited;
    }

    private TestPeer join(TestPeer inviter) {
        TestPeer invited = init(Map.of("CLUSTER_INVITATION", ctl(inviter, "peers", "invite")), "init")
                .start();
        awaitMembers();
        return invited;
    }

    /** Without this member the cluster has no quorum, so it cannot join again. */
    private void aMemberKeepsItsLogAfterItsFirstStart(TestPeer invited) {
        assertThat(invited.stop()).isZero();
        assertThat(invited.folder().resolve("pinion/join")).doesNotExist();
        invited.start();
        await("the restarted peer writes", () -> {
            admin.require(invited, "POST", "/quotas/alice?pins=10");
            return "";
        });
    }

    private void aFounderWithANewDiskIsClosedUntilItReachesAMember(TestPeer founder, String consensus)
            throws Exception {
        Path lost = Files.move(founder.folder(), folder.resolve("lost"));
        for (String file : List.of("service.json", "identity.json")) {
            Files.copy(
                    lost.resolve(file),
                    Files.createDirectories(founder.folder()).resolve(file));
        }

        if (consensus.equals("raft")) {
            // A Raft member without its log has to be added again, as RaftRunbooksTest does.
            assertClosedWhileSilent(founder, members);
        } else {
            assertClosedWhileSilent(
                    founder, members, "--bootstrap", members.get(0).clusterAddress());
            founder.awaitReady();
            assertThat(Rest.send("GET", founder.apiPort(), "/id").status()).isEqualTo(401);
            admin.require(founder, "GET", "/id");
        }
        founder.kill();
    }

    private void assertClosedWhileSilent(TestPeer starting, List<TestPeer> others, String... arguments)
            throws Exception {
        others.forEach(other -> Program.signal("STOP", other.pid()));
        try {
            JoiningTest.assertClosed(starting.startWithoutWaiting(arguments), "has not reached a member");
        } finally {
            others.forEach(other -> Program.signal("CONT", other.pid()));
        }
    }

    private void loseAllMachines() {
        members.forEach(TestPeer::close);
        members.clear();
    }

    /** Returns a scheduled backup of the restored peer. */
    private Path restoreWhileItRuns(TestPeer peer, String export) throws Exception {
        // It is a new cluster, and open until the import.
        anonymous.ignore(peer);
        peer.changeConfiguration(json -> json.withObject("/cluster/backup").put("interval", "1s"));
        peer.start();
        String[] command = {"state", "import", "--with-records", export};

        assertThat(peer.with(RECOVERY_SECRET, WRONG_SECRET).ctl(command).out()).contains("does not belong");
        assertThat(peer.get("/allocations").body()).isEmpty();
        Program.Result imported = peer.with(RECOVERY_SECRET, recoverySecret).ctl(command);
        assertThat(imported.err()).contains("tokens are in force").doesNotContain("Warning");
        assertThat(imported.out()).contains("not restored: blog@v2: no member has");
        assertThat(imported.exitCode()).isNotZero();

        assertRestored(peer);
        long restored = System.currentTimeMillis();
        Path backup = peer.folder().resolve("backups/pins.0.jsonl.gz");
        await("a backup", () -> backup.toFile().lastModified() > restored ? "" : "not yet");
        peer.stop();
        return backup;
    }

    private void restoreBeforeItStarts(TestPeer peer, String backup) throws Exception {
        assertThat(peer.service("state", "import", "-f", backup).err())
                .contains("successfully imported", "Warning", RECOVERY_SECRET);
        assertThat(peer.with(RECOVERY_SECRET, formerSecret)
                        .service("state", "import", "-f", backup)
                        .err())
                .contains("cannot open 1 sealing secret");
        assertThat(peer.with(RECOVERY_SECRET, WRONG_SECRET)
                        .service("state", "import", "-f", backup)
                        .err())
                .contains("does not belong");
        Path file = Files.writeString(folder.resolve("recovery.txt"), recoverySecret + "\n");
        peer.service("state", "import", "-f", "--recovery-secret-file", file.toString(), backup)
                .expectSuccess();

        assertRestored(peer.start());
    }

    private void assertRestored(TestPeer peer) throws Exception {
        await(
                "the API is closed",
                () -> Rest.send("GET", peer.apiPort(), "/allocations").status() == 401 ? "" : "open");
        assertThat(ctl(peer, "pin", "owners", notes.cid()))
                .containsPattern("request +alice")
                .doesNotContain("operator");
        await("the policy is applied", () -> {
            String retention = ctl(peer, "config", "get", "maintenance.trash.retention");
            return retention.contains("77h") ? "" : retention;
        });
        receiver.clear();
        ctl(peer, "webhooks", "test", "ci");
        assertThat(receiver.deliveries()).isNotEmpty();
        Path page = Files.writeString(folder.resolve("page.txt"), "restored on " + peer.name());
        assertThat(ctl(
                        peer,
                        "publish",
                        "--quiet",
                        "--name",
                        "blog",
                        "--ttl",
                        "0s",
                        "--rmin",
                        "1",
                        "--rmax",
                        "1",
                        page.toString()))
                .isEqualTo(site);
        assertThat(ctl(peer, "secrets", "recovery")).isEqualTo(recoverySecret);
        assertThat(peer.log()).doesNotContain(recoverySecret, WEBHOOK_PATH);
    }

    private TestPeer init(String... command) {
        return init(Map.of(), command);
    }

    private TestPeer init(Map<String, String> variables, String... command) {
        String name = "machine" + gatewayPorts.size();
        TestPeer peer = new TestPeer(name, folder.resolve(name));
        gatewayPorts.put(peer, TestPeer.freePort());
        members.add(peer);
        variables.forEach(peer::with);
        peer.service(command).expectSuccess();
        return peer.configure(json -> {
            anonymous.watch(peer, json);
            json.withObject("/api/gateway")
                    .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + gatewayPorts.get(peer));
            // A busy machine must not make a peer ineligible for a copy.
            json.withObject("/cluster").put("monitor_ping_interval", "3s");
            json.get("informer").forEach(informer -> ((ObjectNode) informer).put("metric_ttl", "15s"));
        });
    }

    private void createUsers(TestPeer peer) throws Exception {
        await("records can be written", () -> peer.post("/users/admin").status() == 200 ? "" : "not yet");
        admin = new TokenClient("").create(peer, "admin", "admin", "test");
        admin.require(peer, "POST", "/users/alice");
        alice = admin.create(peer, "alice", "own", "test");
    }

    private void awaitMembers() {
        for (TestPeer peer : members) {
            for (String metric : List.of("ping", "freespace", "tag:group")) {
                await(peer.name() + " can allocate to all members", () -> {
                    String values = admin.require(peer, "GET", "/monitor/metrics/" + metric);
                    return members.stream().allMatch(member -> values.contains(member.id())) ? "" : values;
                });
            }
        }
        await(
                "every API has refused the anonymous client",
                () -> anonymous.neverRefused().isEmpty()
                        ? ""
                        : anonymous.neverRefused().toString());
    }

    private void remove(TestPeer old) {
        members.remove(old);
        TestPeer newest = members.get(members.size() - 1);
        await("the new peer knows the old one", () -> {
            String listed = ctl(newest, "peers", "ls");
            return listed.contains(old.id()) ? "" : listed;
        });
        boolean isLost = !old.isRunning();
        ctl(members.get(0), "peers", "rm", old.name());
        String before = recoverySecret;
        recoverySecret = ctl(members.get(0), "secrets", "recovery");
        assertThat(recoverySecret.equals(before))
                .as("the recovery secret stays")
                .isNotEqualTo(isLost);
        old.close();
        await("the old peer is forgotten", () -> {
            String listed = ctl(newest, "peers", "ls");
            return listed.contains(old.id()) ? listed : "";
        });
    }

    private void awaitHealthy() throws Exception {
        TestPeer survivor = members.get(0);
        await("the cluster is healthy", () -> {
            Program.Result health = survivor.ctl("health", "cluster");
            return health.exitCode() == 0 ? "" : health.toString();
        });
        await("all pins have their copies", () -> ctl(survivor, "pin", "ls", "--under-replicated"));
        admin.require(survivor, "DELETE", "/trash");
        admin.require(survivor, "POST", "/ipfs/gc");
    }

    private void addNotes(TestPeer peer) throws IOException {
        // Not with --wait, which can stall while a restored pin is still allocated to a lost machine too.
        notes = NodeContent.add(peer.with("CLUSTER_TOKEN", alice.token()), "alice's notes");
        for (TestPeer member : members) {
            await(member.name() + " has pinned the notes", () -> {
                String status = admin.require(member, "GET", "/pins/" + notes.cid() + "?local=true");
                return status.contains("\"status\":\"pinned\"") ? "" : status;
            });
        }
    }

    private String publish(TestPeer peer, String text) throws IOException {
        Path page = Files.writeString(folder.resolve("page.txt"), text);
        return ctl(peer, "publish", "--quiet", "--name", "blog", "--ttl", "0s", page.toString());
    }

    /** Every member serves the site and the user's pin, and the newest one gives a new pin the copies of the policy. */
    private void assertServes(String page) throws Exception {
        for (TestPeer peer : members) {
            awaitContent(peer, site, page);
            awaitContent(peer, "/ipfs/" + notes.cid(), notes.text());
            assertThat(alice.require(peer, "GET", "/allocations").lines())
                    .singleElement()
                    .asString()
                    .contains(notes.cid());
        }
        TestPeer newest = members.get(members.size() - 1);
        String pin = admin.require(newest, "POST", "/pins/bafkqaaic");
        assertThat(new ObjectMapper().readTree(pin).path("allocations")).hasSize(2);
        admin.require(newest, "DELETE", "/pins/bafkqaaic");
    }

    private void awaitContent(TestPeer peer, String path, String text) {
        await(peer.name() + " serves " + text, () -> {
            Rest.Answer answer = Rest.send("GET", gatewayPorts.get(peer), path);
            return answer.body().equals(text) ? "" : answer.toString();
        });
    }

    private String ctl(TestPeer peer, String... arguments) {
        return peer.with("CLUSTER_TOKEN", admin.token())
                .ctl(arguments)
                .expectSuccess()
                .strip();
    }

    private void await(String what, Await.Condition condition) {
        Await.until(
                what,
                RaftPeers.LIMIT,
                condition,
                () -> members.stream().map(TestPeer::log).collect(Collectors.joining("\n")));
    }
}
