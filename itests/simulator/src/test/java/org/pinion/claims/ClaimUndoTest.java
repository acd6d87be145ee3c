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
package org.pinion.claims;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.claim.ClaimEnd;

/** The trash lists, restores and erases the claims of any kind by their labels. */
class ClaimUndoTest extends NotesFixture {
    @BeforeEach
    void startCluster() {
        start(SimulatedCluster.Mode.CRDT);
    }

    private SimulatedClient user(String name) {
        return new SimulatedClient(cluster.peer(1), Caller.user(name, Role.OWN, "token"), "");
    }

    /** The messages of a restore, followed by its error if it has one. */
    private static List<String> restore(SimulatedClient client, String... parameters) {
        List<String> lines = new ArrayList<>();
        try {
            ((Cursor<?>) client.call("TrashRestore", parameters))
                    .forEach(line -> lines.add((String) ((Map<?, ?>) line).get("message")));
        } catch (ClusterException e) {
            lines.add(e.code() + ": " + e.getMessage());
        }
        return lines;
    }

    @Test
    void aDeletedLabelGetsWhatItHadLastAndAnOverwrittenOneStays() {
        IntStream.rangeClosed(1, 4).forEach(number -> write("dir/deleted", number));
        write("dir/overwritten", 5);
        write("dir/overwritten", 6);
        write("other", 7);
        delete("dir/deleted");
        delete("other");
        cluster.settle();

        assertThat(restore(operator(), "pin=dir/", "dry-run=true"))
                .singleElement()
                .asString()
                .startsWith("would restore dir/deleted from ");
        assertThat(notes(1).all()).containsOnlyKeys("dir/overwritten");
        assertThat(restore(operator(), "pin=dir")).singleElement().asString().startsWith("restored dir/deleted from ");
        assertThat(notes(1).all()).isEqualTo(Map.of("dir/deleted", Notes.cid(4), "dir/overwritten", Notes.cid(6)));
        assertThat(restore(operator(), "pin=dir/overwritten"))
                .singleElement()
                .asString()
                .contains("NOT_FOUND", "--as-of");
    }

    @Test
    void aRestoreNamesWhatItLeavesOutAndThenFails() {
        List<String> labels = List.of("erased", "fine", "lost", "taken");
        labels.forEach(label -> write(label, labels.indexOf(label)));
        labels.forEach(this::delete);
        write("taken", 9);
        cluster.run(Duration.ofMinutes(2));
        operator().lines("TrashEmpty", "pin=erased");
        cluster.peers.forEach(peer -> peer.node.pins.remove(Notes.cid(2)));

        assertThat(restore(operator(), "since=10m"))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("cannot restore taken: it has been written again"),
                        line -> assertThat(line).startsWith("cannot restore lost: no copy is left"),
                        line -> assertThat(line).startsWith("restored fine"),
                        line -> assertThat(line).startsWith("cannot restore erased: \"trash empty\" has erased it"),
                        line -> assertThat(line).isEqualTo("NOT_FOUND: 3 of 4 pins cannot be restored"));
        assertThat(notes(1).all()).containsOnlyKeys("fine", "taken");
    }

    @Test
    void aRestoreToATimeSaysHowToUndoIt() {
        write("dir/a", 1);
        write("dir/b", 2);
        write("dir/same", 3);
        Map<String, Cid> before = notes(0).all();
        Instant then = cluster.now();
        cluster.run(Duration.ofSeconds(1));
        write("dir/a", 4);
        delete("dir/b");
        write("dir/c", 5);
        cluster.settle();
        Map<String, Cid> after = notes(0).all();

        List<String> lines = restore(user("ada"), "pin=dir", "as-of=" + then);
        assertThat(lines).hasSize(4).last().asString().startsWith("Restored 2 and removed 1.");
        assertThat(notes(1).all()).isEqualTo(before);
        cluster.settle();
        assertThat(restore(user("ada"), "pin=dir", "as-of=" + then))
                .singleElement()
                .asString()
                .startsWith("Nothing has changed");

        restore(user("ada"), "pin=dir", "as-of=" + lines.get(3).replaceAll(".* ", ""));
        assertThat(notes(1).all()).isEqualTo(after);
    }

    @Test
    void aTimeThatTheTrashDoesNotReachRemovesNothing() {
        write("dir/a", 1);

        assertThat(restore(operator(), "pin=dir", "as-of=25h"))
                .singleElement()
                .asString()
                .contains("BAD_REQUEST", "retention of 24h");
        assertThat(restore(operator(), "pin=dir", "as-of=800h", "force=true"))
                .singleElement()
                .asString()
                .contains("30 days");
        assertThat(restore(operator(), "pin=dir", "as-of=" + cluster.in(Duration.ofHours(1))))
                .singleElement()
                .asString()
                .contains("future");
        assertThat(restore(operator(), "as-of=1h")).singleElement().asString().contains("needs a bucket");
        assertThat(restore(operator(), "pin=typo", "as-of=1h"))
                .singleElement()
                .asString()
                .contains("NOT_FOUND", "typo");
        assertThat(notes(1).all()).containsOnlyKeys("dir/a");
    }

    @Test
    void usersSeeAndUndoOnlyTheirOwnDeletions() {
        write("same", 1);
        write("taken down", 2);
        notes(0).write("bob", "same", 3);
        delete("same");
        notes(0).delete("ada", "taken down", ClaimEnd.Reason.REMOVED);
        notes(0).delete("bob", "same", ClaimEnd.Reason.DELETED);
        cluster.settle();

        assertThat(listed(user("bob"))).containsExactly("same");
        assertThat(listed(new SimulatedClient(
                        cluster.peer(1),
                        new Caller(Caller.Kind.USER, "eve", Role.READ, "", Map.of(Caller.ALL_PINS, "true")),
                        "")))
                .isEmpty();
        assertThat(restore(user("bob"), "pin=" + Notes.cid(1)))
                .singleElement()
                .asString()
                .startsWith("FORBIDDEN");
        assertThat(restore(user("bob"), "since=1h", "user=ada"))
                .singleElement()
                .asString()
                .startsWith("FORBIDDEN");
        assertThat(restore(user("ada"), "pin=taken down")).first().asString().contains("role manage");
        assertThat(restore(operator(), "pin=same"))
                .singleElement()
                .asString()
                .contains("ambiguous", "--user ada", "--user bob");
        assertThat(notes(1).all()).isEmpty();

        assertThat(restore(operator(), "pin=same", "user=bob"))
                .singleElement()
                .asString()
                .startsWith("restored same");
        assertThat(notes(1).all()).isEqualTo(Map.of("same", Notes.cid(3)));
    }

    @Test
    void manyClaimsDoNotHideAnOlderPinOrEachOther() {
        operator().pin(Pin.of(Notes.cid(0), PinOptions.builder().name("thesis").build()));
        cluster.settle();
        operator().unpin(Notes.cid(0));
        for (int number = 1; number <= 5; number++) {
            write("note " + number, number);
            delete("note " + number);
        }
        cluster.settle();

        assertThat(listed(operator(), "limit=2")).containsExactly("note 5", "note 4");
        assertThat(listed(operator(), "limit=2", "kind=pin")).containsExactly("thesis");
        assertThat(listed(operator(), "name=e 3")).containsExactly("note 3");
        assertThat(listed(operator())).hasSize(6).endsWith("thesis");
    }

    @Test
    void erasingALabelCoversItsOverwrittenContentAndNamesWhatStays() {
        write("secret", 1);
        write("secret", 2);
        notes(0).write("bob", "copy", 2);
        cluster.settle();
        notes(0).delete("ada", "secret", ClaimEnd.Reason.DELETED);

        assertThatThrownBy(() -> operator().lines("TrashEmpty", "pin=secret"))
                .hasMessageContaining("secret stays pinned for note bob");
        cluster.settle();
        assertThat(cluster.peers).noneMatch(peer -> peer.node.copies.contains(Notes.cid(1)));
        assertThat(listed(operator())).isEmpty();
        assertThat(notes(1).all()).containsOnlyKeys("copy");
        assertThatThrownBy(() -> operator().lines("TrashEmpty", "pin=secret"))
                .as("a repeated erasure")
                .hasMessageContaining("stays pinned");
    }

    @Test
    void erasingRightAfterTheDeletionLeavesNoCopy() {
        write("secret", 1);
        cluster.settle();
        notes(0).delete("ada", "secret", ClaimEnd.Reason.DELETED);

        operator().lines("TrashEmpty", "pin=secret");
        cluster.settle();
        assertThat(cluster.peers).noneMatch(peer -> peer.node.copies.contains(Notes.cid(1)));
    }

    @Test
    void emptyingTheTrashHidesNoLaterDeletion() {
        write("old", 1);
        write("new", 1);
        write("keeps the content", 1);
        delete("old");
        operator().lines("TrashEmpty");
        cluster.run(Duration.ofSeconds(1));
        delete("new");

        assertThat(listed(operator())).containsExactly("new");
    }
}
