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
package org.pinion.consensus.crdt.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.crdt.MemoryStore;
import org.pinion.consensus.crdt.TestReplica;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.internal.OfflineDag;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.OfflineCheck;
import org.pinion.spi.datastore.internal.OfflineCheck.Finding;

/** Checks what the commands report about the DAG of a stopped peer, and what they repair. */
class DagCheckTest {
    private final TestReplica one = new TestReplica();
    private final DagCheck check = new DagCheck();
    private final StoredDag dag = new StoredDag();
    private final List<Cid> nodes = new ArrayList<>();

    @BeforeEach
    void somePinsAndOneLess() {
        for (int i = 0; i < 5; i++) {
            nodes.addAll(one.replica.commit(List.of(TestReplica.put(pin(i)))).nodes());
        }
        nodes.addAll(one.replica.commit(List.of(TestReplica.remove(pin(0)))).nodes());
    }

    private static Pin pin(int number) {
        return Pin.of(
                Cid.v1(Cid.RAW, Multihash.identity(new byte[] {(byte) number})),
                PinOptions.builder().name("n" + number).build());
    }

    private List<String> found(boolean repair) {
        return check.check(one.store, repair).stream().map(Finding::text).toList();
    }

    @Test
    void whatIsWholeIsFine() {
        assertThat(found(true)).isEmpty();
        assertThat(new DagCheck().check(new MemoryStore(), true)).isEmpty();
    }

    @Test
    void elementsAndHeadsAreMadeAgainFromTheNodes() {
        TreeMap<String, String> before = one.asReferenceKeys();
        one.store.write(
                new WriteBatch()
                        .delete(CrdtRows.WINNERS, SetKey.of(pin(1).cid()))
                        .put(Space.ELEMENTS, new byte[] {'s', 1, 1, 1}, new byte[] {1})
                        .delete(CrdtRows.HEADS, nodes.get(5).multihash())
                        .put(CrdtRows.HEADS, nodes.get(1).multihash(), 2L),
                Durability.SYNC);
        assertThat(found(false))
                .hasSize(2)
                .allMatch(text -> text.endsWith("without --dry-run"))
                .anyMatch(text -> text.startsWith("2 heads are wrong"))
                .anyMatch(text -> text.startsWith("elements of the set do not match"));
        assertThat(found(false)).as("looking changes nothing").hasSize(2);
        assertThat(check.check(one.store, true)).hasSize(2).allMatch(Finding::repaired);
        assertThat(one.asReferenceKeys()).isEqualTo(before);
        assertThat(found(true)).isEmpty();
    }

    @Test
    void damagedAndMissingNodesAreFetchedAgain() {
        TestReplica other = new TestReplica();
        other.hear(one.replica.heads().cids(), one::block, new Random(1));
        one.store.write(
                new WriteBatch()
                        .delete(Space.DAG, nodes.get(2).multihash().bytes())
                        .put(Space.DAG, nodes.get(3).multihash().bytes(), new byte[] {7}),
                Durability.SYNC);
        assertThat(check.check(one.store, true)).allMatch(Finding::repaired).hasSizeGreaterThan(1);
        one.reopen();
        List<Cid> wanted = one.replica.wanted(9, null, java.util.Set.of());
        assertThat(wanted).contains(nodes.get(3));
        while (!wanted.isEmpty()) {
            wanted.forEach(node -> one.merge(node, other::block, false));
            wanted = one.replica.wanted(9, null, java.util.Set.of());
        }
        assertThat(one.asReferenceKeys()).isEqualTo(other.asReferenceKeys());
        assertThat(found(true)).isEmpty();
    }

    @Test
    void aPinThatDiffersIsTold() {
        byte[] key = pin(1).cid().bytes();
        one.store.write(new WriteBatch().put(Space.PINS, key, one.codec.encode(pin(2))), Durability.SYNC);
        assertThat(found(true))
                .singleElement()
                .asString()
                .startsWith("1 pins differ")
                .contains("state import");
    }

    @Test
    void anInterruptedRepairIsNotTakenForWhole() {
        one.store.write(new WriteBatch().put(CrdtRows.VERSION, CrdtRows.REPAIRING_VERSION), Durability.SYNC);
        assertThatThrownBy(one::reopen).hasMessageContaining("run \"state verify\" again");
        assertThat(check.check(one.store, true)).allMatch(Finding::repaired);
        one.reopen();
        assertThat(one.pinList()).hasSize(4);
    }

    @Test
    void aDirtyDagIsLookedThroughAndWantsWhatIsMissing() {
        assertThat(dag.summary(one.store)).isEqualTo(new OfflineDag.Summary(List.of(nodes.get(5)), 6, false));
        one.store.write(
                new WriteBatch().delete(Space.DAG, nodes.get(2).multihash().bytes()), Durability.SYNC);
        dag.mark(one.store, true);
        assertThat(dag.summary(one.store).dirty()).isTrue();
        one.reopen();
        while (one.replica.isDirty()) {
            one.replica.scanForMissing();
        }
        assertThat(one.replica.isWanted(nodes.get(2).multihash())).isTrue();
        assertThat(dag.summary(one.store).dirty()).isTrue();
        dag.mark(one.store, false);
        assertThat(dag.summary(one.store).dirty()).isFalse();
    }

    @Test
    void theGraphIsThatOfTheReference() throws IOException {
        TestReplica small = new TestReplica();
        Cid first = small.commit(Map.of("a", new byte[] {1})).get(0);
        Cid second =
                small.replica.commit(List.of(TestReplica.put(pin(1)))).nodes().get(0);
        StringBuilder out = new StringBuilder();
        dag.draw(small.store, out);
        assertThat(out.toString())
                .isEqualTo("digraph CRDTDAG {\nsubgraph heads {\n" + second + "\n}\n" + second + " [label=\"2 | "
                        + end(second) + ": +1 -0\"]\n" + second + " -> {" + first + " }\nsubgraph sg_" + second
                        + " {\n" + first + "\n}\n" + first + " [label=\"1 | " + end(first) + ": +1 -0\"]\n" + first
                        + " -> {}\nsubgraph sg_" + first + " {\n}\n}\n");
    }

    private static String end(Cid cid) {
        return cid.toString().substring(cid.toString().length() - 4);
    }

    @Test
    void theServiceLoaderFindsThem() {
        assertThat(ServiceLoader.load(OfflineDag.class)).singleElement().isInstanceOf(StoredDag.class);
        assertThat(ServiceLoader.load(OfflineCheck.class)).hasAtLeastOneElementOfType(DagCheck.class);
    }
}
