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

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;

/** Stored content survives the loss of a disk. */
interface CopyRecipes extends OnTutorialCluster {
    /** Runs while the first peer is alone, and in an upgraded cluster under the earlier release. */
    static void prepare(TestPeer first) {
        if (first.configuration().at("/api/s3").isMissingNode()) {
            first.ctl("s3", "setup", "--listen", TeamPeer.address(0)).expectSuccess();
        }
        first.ctl("buckets", "create", "filled-alone").expectSuccess();
        String token = first.token().isEmpty() ? "" : "-H 'Authorization: Bearer " + first.token() + "'";
        first.bash("echo written alone | curl -fsS " + token + " -F 'file=@-;filename=early' 'http://127.0.0.1:"
                        + first.apiPort() + "/buckets/filled-alone/objects?key=early'")
                .expectSuccess();
    }

    @Test
    default void aBucketThatWasFilledAloneGetsItsCopiesWhenOthersJoin() {
        awaitEarlyObjectOnAllMembers();

        assertThat(cluster().a().ctl("buckets", "ls").expectSuccess()).containsPattern("filled-alone.* 2 +3");
    }

    @Test
    default void withTheOtherMembersOfflineNoWriteSucceedsWithOneCopyUnlessItAsksForThat() throws IOException {
        TestPeer a = cluster().a();
        String file = Files.writeString(a.folder().resolve("lonely.txt"), "on one disk")
                .toString();
        cluster().b().kill();
        cluster().c().kill();
        await("both count as offline", () -> {
            String peers = a.ctl("peers", "ls").out();
            return peers.split("has been offline").length == 3 ? "" : peers;
        });

        if (cluster().isRaft()) {
            // Without a majority there is no write of any kind.
            Program.Result refused = a.ctl("add", "--wait", "--min-copies", "1", "--max-copies", "3", file);
            assertThat(refused.exitCode()).as("%s", refused).isNotZero();
            assertThat(refused.out()).contains("a majority of the members");
            return;
        }
        for (List<String> command :
                List.of(List.of("add", "--wait", file), List.of("add", "--name", "lonely", "--replace", file))) {
            Program.Result refused = a.ctlWithin(Duration.ofSeconds(20), command.toArray(String[]::new));
            assertThat(refused.exitCode()).as("%s", refused).isNotZero();
            assertThat(refused.out() + refused.err()).contains("B (offline)", "--min-copies 1 --max-copies 3");
        }

        String cid = a.ctl("add", "-Q", "--wait", "--min-copies", "1", "--max-copies", "3", file)
                .expectSuccess()
                .strip();
        cluster().complete();
        await("repair adds the other copies", () -> lacksCopies(a, cid));
    }

    @Test
    default void aSilentPeerWithAnOnlyCopyIsNotRemoved() throws IOException {
        TestPeer a = cluster().a();
        TestPeer c = cluster().c();
        String id = c.id();
        Path file = Files.writeString(a.folder().resolve("only.txt"), "only on C");
        await("C takes pins", () -> {
            String choice = a.ctl("explain", "--copies", "3", "bafkqaaa").out();
            return choice.contains("would be allocated") ? "" : choice;
        });
        String cid = a.ctl("add", "-Q", "--wait", "--copies", "1", "--allocations", id, file.toString())
                .expectSuccess()
                .strip();

        Program.signal("STOP", c.pid());
        Program.Result refused;
        try {
            refused = a.ctl("peers", "rm", id);
        } finally {
            Program.signal("CONT", c.pid());
        }

        assertThat(refused.exitCode()).as("%s", refused).isNotZero();
        assertThat(refused.out() + refused.err()).contains("was not removed", "only copy");
        assertThat(a.ctl("cat", cid).expectSuccess()).isEqualTo("only on C");
        a.ctl("pin", "rm", cid).expectSuccess();
    }

    @Test
    @Order(Order.DEFAULT + 1)
    default void theMemberThatReplacesALostOneGetsItsCopies() {
        awaitEarlyObjectOnAllMembers();
        TestPeer a = cluster().a();
        TestPeer lost = cluster().c();
        // The trash of earlier cases may have only copies on that peer, which would keep it from being removed.
        await("the trash is empty", () -> {
            Program.Result emptied = a.ctl("trash", "empty");
            return emptied.exitCode() == 0 ? "" : emptied.toString();
        });
        String id = lost.id();
        lost.kill();
        cluster().forget(lost);

        a.ctl("peers", "retire", "--wait", id).expectSuccess();
        a.ctl("peers", "rm", id).expectSuccess();
        cluster().complete();

        awaitEarlyObjectOnAllMembers();
    }

    private void awaitEarlyObjectOnAllMembers() {
        TestPeer a = cluster().a();
        String cid = a.ctlJsonObjects("buckets", "show", "filled-alone")
                .get(0)
                .findValue("cid")
                .asText();
        await("the object has a copy on each member and needs two", () -> {
            JsonNode pin = a.ctlJson("pin", "ls", cid);
            return pin.path("replication_factor_min").asInt() == 2 ? lacksCopies(a, cid) : pin.toString();
        });
    }

    private String lacksCopies(TestPeer asked, String cid) {
        JsonNode peers = asked.ctlJson("status", cid).path("peer_map");
        return cluster().members().stream()
                        .allMatch(peer ->
                                peers.path(peer.id()).path("status").asText().equals("pinned"))
                ? ""
                : peers.toString();
    }

    private void await(String what, Await.Condition condition) {
        Await.until(what, Duration.ofSeconds(90), condition, cluster().a()::log);
    }
}
