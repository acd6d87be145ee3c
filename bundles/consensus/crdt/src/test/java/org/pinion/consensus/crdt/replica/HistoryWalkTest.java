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
package org.pinion.consensus.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.crdt.TestReplica;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.ipld.multiformats.Multihash;

class HistoryWalkTest {
    private final TestReplica peer = new TestReplica();
    private int skipped;

    private DagNode node(long height, DagNode... parents) {
        DagNode node =
                DagNode.create(Stream.of(parents).map(DagNode::cid).toList(), new Delta(List.of(), List.of(), height));
        peer.replica.merge(node, true);
        return node;
    }

    private HistoryWalk<Boolean> walk(DagNode... heads) {
        return new HistoryWalk<>(peer.store, Stream.of(heads).map(DagNode::cid).toList(), new HistoryWalk.Rules<>() {
            @Override
            public Boolean initialState(Multihash node) {
                return true;
            }

            @Override
            public void inherit(Boolean parent, Boolean child) {}

            @Override
            public void linkSkipped() {
                skipped++;
            }
        });
    }

    private static Stream<Long> heights(HistoryWalk<Boolean> walk) {
        return Stream.generate(walk::next).takeWhile(Objects::nonNull).map(HistoryWalk.Visit::height);
    }

    @Test
    void aCommonAncestorIsVisitedOnceAndAfterBothBranches() {
        DagNode root = node(1);
        assertThat(heights(walk(node(2, root), node(4, node(3, root))))).containsExactly(4L, 3L, 2L, 1L);
    }

    @Test
    void aParentThatIsNotBelowItsChildIsSkipped() {
        DagNode head = node(2, node(2));
        HistoryWalk<Boolean> walk = walk(head);
        assertThat(walk.bytesRead()).isEqualTo(peer.block(head.cid()).length);

        assertThat(heights(walk)).containsExactly(2L);
        assertThat(skipped).isOne();
    }
}
