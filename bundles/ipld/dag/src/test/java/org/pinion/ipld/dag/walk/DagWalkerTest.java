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
package org.pinion.ipld.dag.walk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** Order, deduplication and memory limits of traversals. */
class DagWalkerTest {
    private static final Cid ANY = raw(0);

    private final List<Cid> visited = new ArrayList<>();

    private static Cid raw(int number) {
        return Cid.v1(
                Cid.RAW, Multihash.sha256(ByteBuffer.allocate(4).putInt(number).array()));
    }

    private void visit(Cid cid, byte[] unused) {
        visited.add(cid);
    }

    @Test
    void aWalkFollowsTheLinksOfDagJson() throws IOException {
        byte[] block =
                ("{\"b\":[1,{\"/\":\"" + raw(2) + "\"}],\"a\":{\"x\":{\"/\":\"" + raw(1) + "\"}}}").getBytes(UTF_8);
        Cid root = Cid.v1(CodecRegistry.DAG_JSON, Multihash.sha256(block));

        new DagWalker(cid -> block).walk(root, this::visit);

        assertThat(visited).containsExactly(root, raw(2), raw(1));
    }

    @Test
    void aWalkerVisitsEachCidOnceAndDistinguishesTheCidsOfOneBlock() throws IOException {
        byte[] node = DagPb.encode(new PbNode(List.of(new PbLink(ANY, "a", 3)), null));
        Multihash hash = Multihash.sha256(node);
        List<Cid> roots = List.of(Cid.v1(Cid.RAW, hash), Cid.v0(hash), Cid.v1(Cid.DAG_PB, hash));
        DagWalker walker = new DagWalker(cid -> node);

        for (Cid root : roots) {
            walker.walk(root, this::visit);
        }

        assertThat(visited).containsExactly(roots.get(0), roots.get(1), ANY, roots.get(2));
    }

    @Test
    void aFilterDecidesAtEveryOccurrence() throws IOException {
        PbLink twice = new PbLink(ANY, "", 1);
        byte[] node = DagPb.encode(new PbNode(List.of(twice, new PbLink(raw(1), "", 1), twice), null));
        Cid root = Cid.v0(Multihash.sha256(node));

        new DagWalker(cid -> node, cid -> !cid.equals(raw(1))).walk(root, this::visit);

        assertThat(visited).containsExactly(root, ANY, ANY);
    }

    /** Traverses a DAG in which the first block of each level has {@code width} children; returns the number of steps. */
    private static int traverse(DagTraversal<DagStep> traversal, int levels, int width) {
        int steps = 0;
        int entered = -1;
        for (DagStep step = new DagStep(ANY, levels - 1, 0); step != null; step = traversal.next()) {
            steps++;
            if (step.depth() != 0 && step.level() > entered) {
                entered = step.level();
                traversal.enter(step, step.children(Collections.nCopies(width, ANY)));
            }
        }
        return steps;
    }

    @Test
    void aTraversalInMemoryLimitsDepthAndPendingLinks() {
        assertThat(traverse(DagTraversal.inMemory(), DagLinks.MAX_DEPTH, 1)).isEqualTo(DagLinks.MAX_DEPTH);
        assertThatThrownBy(() -> traverse(DagTraversal.inMemory(), DagLinks.MAX_DEPTH + 1, 1))
                .hasMessageContaining("deeper than the limit");
        assertThat(traverse(DagTraversal.inMemory(), 2, 1_000_000)).isEqualTo(1_000_001);
        assertThatThrownBy(() -> traverse(DagTraversal.inMemory(), 3, 500_001))
                .hasMessageContaining("links left to follow");
    }

    @Test
    void aReloadingTraversalDropsTheLinksOfDistantAncestorsAndMissesNothing() {
        List<Integer> reloaded = new ArrayList<>();
        DagTraversal<DagStep> traversal = DagTraversal.reloading(step -> {
            reloaded.add(step.level());
            return step.children(Collections.nCopies(20_000, ANY));
        });

        assertThat(traverse(traversal, 5, 20_000)).isEqualTo(80_001);
        assertThat(reloaded).containsExactly(1, 0);
    }

    @Test
    void aReloadingTraversalHasNoDepthLimit() {
        DagTraversal<DagStep> traversal = DagTraversal.reloading(step -> step.children(List.of(ANY)));

        assertThat(traverse(traversal, 250_000, 1)).isEqualTo(250_000);
    }

    @Test
    void visitedCidsAndTheirLeastDepthsAreKeptWhileTheTableGrows() {
        VisitedCids cids = new VisitedCids();
        for (int i = 0; i < 100_000; i++) {
            assertThat(cids.add(raw(i)) && cids.isShallowest(raw(i), 3)).isTrue();
        }
        for (int i = 0; i < 100_000; i++) {
            assertThat(cids.add(raw(i)) || cids.isShallowest(raw(i), 3)).isFalse();
            assertThat(cids.isShallowest(raw(i), 2)).isTrue();
        }
        assertThat(cids.contains(raw(100_001))).isFalse();
        assertThat(cids.size()).isEqualTo(100_000);
    }
}
