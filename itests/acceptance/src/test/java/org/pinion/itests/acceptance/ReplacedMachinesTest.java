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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** No machine is special: members, policy, users and the key of a site outlive each machine, and with a backup all of them. */
@Extended
class ReplacedMachinesTest {
    @TempDir
    Path folder;

    private final AnonymousClient anonymous = new AnonymousClient();
    private final Map<TestPeer, Integer> gatewayPorts = new HashMap<>();
    private final List<TestPeer> members = new ArrayList<>();
    private TokenClient admin;
    private TokenClient alice;
    private NodeContent notes;
    private String site;

    @AfterEach
    void stopAll() {
        anonymous.close();
        gatewayPorts.keySet().forEach(TestPeer::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void aClusterOutlivesAllItsMachinesAndStaysClosed(String consensus) throws Exception {
        TestPeer first =
                init("init", "--ipfs", "embedded", "--consensus", consensus).start();
        createUsers(first);
        anonymous.start();
        invite(first, 2);
        ctl(first, "config", "set", "cluster", "{\"replication_factor_min\":2,\"replication_factor_max\":2}");
        addNotes(first);
        site = publish(first, "first version");
        String recoverySecret = ctl(first, "secret", "recovery");

        for (int turn = 0; turn < 3; turn++) {
            replaceOldest(turn != 1);
            admin.require(members.get(0), "POST", "/ipfs/gc");
            assertServes("first version");
        }
        assertThat(publish(members.get(2), "second version")).isEqualTo(site);
        assertServes("second version");

        String backup = folder.resolve("pins.jsonl").toString();
        ctl(members.get(2), "state", "export", "--file", backup);
        members.forEach(TestPeer::close);
        members.clear();
        TestPeer restored = init("init", "--ipfs", "embedded", "--consensus", consensus);
        Path secretFile = Files.writeString(folder.resolve("recovery.txt"), recoverySecret);
        restored.service("state", "import", "-f", "--recovery-secret-file", secretFile.toString(), backup)
                .expectSuccess();
        invite(restored.start(), 2);

        assertThat(ctl(restored, "pin", "owners", notes.cid())).containsPattern("request +alice");
        // A backup has no blocks, so the content is added again.
        addNotes(members.get(1));
        assertThat(publish(members.get(2), "third version")).isEqualTo(site);
        assertServes("third version");
        assertThat(anonymous.admitted()).isEmpty();
    }

    private TestPeer init(String... command) {
        String name = "machine" + gatewayPorts.size();
        TestPeer peer = new TestPeer(name, folder.resolve(name));
        gatewayPorts.put(peer, TestPeer.freePort());
        members.add(peer);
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

    private void invite(TestPeer inviter, int count) {
        for (int i = 0; i < count; i++) {
            init("init", "--join", ctl(inviter, "peers", "invite")).start();
        }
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

    private void replaceOldest(boolean dies) {
        TestPeer old = members.remove(0);
        TestPeer survivor = members.get(0);
        if (dies) {
            old.close();
        }
        invite(survivor, 1);
        await("the new peer knows the old one", () -> {
            String listed = ctl(members.get(2), "peers", "ls");
            return listed.contains(old.id()) ? "" : listed;
        });
        ctl(survivor, "peers", "rm", old.name());
        old.close();
        await("the old peer is forgotten", () -> {
            String listed = ctl(members.get(2), "peers", "ls");
            return listed.contains(old.id()) ? listed : "";
        });
        await("the cluster is healthy", () -> {
            Program.Result health = survivor.ctl("health", "cluster");
            return health.exitCode() == 0 ? "" : health.toString();
        });
        await("all pins have their copies", () -> ctl(survivor, "pin", "ls", "--under-replicated"));
    }

    private void addNotes(TestPeer peer) throws IOException {
        notes = NodeContent.add(peer.with("CLUSTER_TOKEN", alice.token()), "alice's notes", "--wait");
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
        String pin = admin.require(members.get(2), "POST", "/pins/bafkqaaic");
        assertThat(new ObjectMapper().readTree(pin).path("allocations")).hasSize(2);
        admin.require(members.get(2), "DELETE", "/pins/bafkqaaic");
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
