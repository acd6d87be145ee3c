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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;

/** A removed peer tries to come back, on real peers. The simulator and the tests of invitations have the variants. */
@LongTest
class RemovedPeerTest {
    @TempDir
    Path folder;

    private final List<TestPeer> peers = new ArrayList<>();

    @AfterEach
    void stopPeers() {
        peers.forEach(TestPeer::close);
    }

    private TestPeer peer(String name) {
        TestPeer peer = new TestPeer(name, folder.resolve(name));
        peers.add(peer);
        return peer;
    }

    private TestPeer withTheSecret(String name) {
        return peer(name).init(TestCluster.SECRET, NodeContent::enableReading);
    }

    private static void await(TestPeer peer, String path, String text) {
        Await.until(
                peer.name() + " answers " + path + " with " + text,
                RaftPeers.LIMIT,
                () -> {
                    Rest.Answer answer = peer.get(path);
                    return answer.body().contains(text) ? "" : answer.toString();
                },
                peer::log);
    }

    @Test
    void aMemberThatWasOffDoesNotAdmitARemovedPeerAndNoContentIsLost() throws Exception {
        TestPeer a = withTheSecret("a").start();
        TestPeer b = withTheSecret("b").start("--bootstrap", a.clusterAddress());
        NodeContent content = NodeContent.add(a, "on every peer");
        content.awaitOn(peers);
        await(b, "/records/tables/members", a.id());
        b.stop();
        TestPeer c = withTheSecret("c").start("--bootstrap", a.clusterAddress());
        content.awaitOn(List.of(c));
        await(a, "/records/tables/members", c.id());
        assertThat(a.ctl("peers", "rm", c.id()).out()).contains("Start b,");
        Program.Result forced = a.ctl("peers", "rm", "--force", c.id());
        forced.expectSuccess();
        assertThat(forced.err()).contains("until b can hear of it");
        a.kill();
        c.kill();

        b.startWithoutWaiting();
        c.start("--bootstrap", b.clusterAddress());
        await(b.awaitReady(), "/health/cluster", "does not trust " + c.id());
        assertThat(c.delete("/pins/" + content.cid()).status()).isEqualTo(200);
        // This is reported when two pings of A are overdue. An admission would have come long before.
        await(b, "/health/cluster", "peer-away");
        a.start();
        await(b, "/records/tables/distrusted-peers", c.id());

        OnlyCopies kept = new OnlyCopies();
        List.of(a, b).forEach(member -> kept.expect(member, content));
        kept.assertPinnedAndKept();
        a.ctl("peers", "trust", c.id()).expectSuccess();
        NodeContent.add(a, "after peers trust").awaitOn(peers);
    }

    @Test
    void theUnpinAndTheUserOfARemovedPeerDoNotOutliveTheReturnOfTheMemberThatRemovedIt() throws Exception {
        TestPeer a = withTheSecret("a").start();
        TestPeer b = withTheSecret("b").start("--bootstrap", a.clusterAddress());
        TestPeer c = withTheSecret("c").start("--bootstrap", a.clusterAddress());
        // Without a fourth member B and C would be a majority, which executes unpins.
        TestPeer d = withTheSecret("d").start("--bootstrap", a.clusterAddress());
        NodeContent content = NodeContent.add(a, "on every peer");
        content.awaitOn(peers);
        for (TestPeer peer : peers) {
            peers.forEach(member -> await(peer, "/records/tables/members", member.id()));
        }
        b.stop();
        c.stop();
        d.stop();
        a.ctl("peers", "rm", "--force", c.id()).expectSuccess();
        a.kill();

        b.start();
        c.start();
        assertThat(c.delete("/pins/" + content.cid()).status()).isEqualTo(200);
        c.ctl("users", "add", "mallory").expectSuccess();
        await(b, "/users", "mallory");
        await(b, "/pins/" + content.cid(), "unpinned");
        TestTrash.empty(b);
        b.ctl("ipfs", "gc", "--local").expectSuccess();
        assertThat(OnlyCopies.readStored(b, content)).isEqualTo(content.text());

        a.start();
        await(b, "/records/tables/distrusted-peers", c.id());
        OnlyCopies kept = new OnlyCopies();
        for (TestPeer member : List.of(a, b)) {
            await(member, "/allocations/" + content.cid(), "allocations");
            assertThat(member.get("/users").body()).doesNotContain("mallory");
            kept.expect(member, content);
        }
        content.awaitOn(List.of(a, b));
        kept.assertPinnedAndKept();
    }

    private String nightly(TestPeer peer, String text, String... options) throws IOException {
        Path file = Files.writeString(folder.resolve("nightly.txt"), text);
        Stream<String> command = Stream.of(
                        Stream.of("add", "--name", "nightly", "--replace"),
                        Stream.of(options),
                        Stream.of(file.toString()))
                .flatMap(words -> words);
        Program.Result run = peer.ctl(command.toArray(String[]::new));
        return run.expectSuccess() + run.err();
    }

    @Test
    void versionsOutliveTheRemovalOfTheirWriterAndARunAtAPeerThatLacksThem() throws Exception {
        TestPeer a = withTheSecret("a").start();
        TestPeer b = withTheSecret("b").start("--bootstrap", a.clusterAddress());
        TestPeer c = withTheSecret("c").start("--bootstrap", a.clusterAddress());
        for (TestPeer peer : peers) {
            peers.forEach(member -> await(peer, "/records/tables/members", member.id()));
        }
        a.stop();
        for (String text : List.of("one", "two", "three")) {
            assertThat(nightly(c, text, "--keep", "7")).doesNotContain("no majority");
        }
        c.kill();
        b.stop();
        a.start();

        assertThat(nightly(a, "four", "--min-copies", "1", "--max-copies", "3"))
                .contains("no majority", "earlier versions stay");
        a.ctl("peers", "rm", "--force", c.id()).expectSuccess();
        b.start();

        for (TestPeer member : List.of(a, b)) {
            Await.until(
                    member.name() + " has the four versions",
                    RaftPeers.LIMIT,
                    () -> {
                        String status = member.ctl("status", "--local").expectSuccess();
                        return status.lines()
                                                .filter(line -> line.contains(": PINNED"))
                                                .count()
                                        == 4
                                ? ""
                                : status;
                    },
                    member::log);
        }
        assertThat(nightly(b, "five")).doesNotContain("released");
        assertThat(b.ctl("versions", "ls", "nightly").expectSuccess().lines())
                .filteredOn(line -> line.contains("kept"))
                .hasSize(4);
    }

    @Test
    void aUsedInvitationDoesNotGiveARemovedRaftPeerTheRotatedSecret() throws Exception {
        TestPeer a = peer("a");
        a.service("init", "--consensus", "raft", "--ipfs", "embedded").expectSuccess();
        a.configure(TestPeer::useRaft).start();
        String invitation = a.ctl("peers", "invite").expectSuccess().strip();
        TestPeer b = peer("b");
        b.service("init", "--join", invitation).expectSuccess();
        b.configure(TestPeer::useRaft).start();
        a.ctl("peers", "rm", b.id()).expectSuccess();
        b.awaitEnd();
        TestPeer again = peer("again");
        Files.copy(
                b.folder().resolve("identity.json"),
                Files.createDirectories(again.folder()).resolve("identity.json"));
        assertThat(again.service("init", "--join", invitation).err()).contains("has joined since");

        Keyrings.awaitReports(a, 1);
        List.of("create", "switch", "rm").forEach(step -> a.ctl("secrets", step).expectSuccess());

        assertThat(again.service("init", "--join", invitation).err()).contains("secret was rotated");
        assertThat(again.folder().resolve("service.json")).doesNotExist();
    }
}
