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
package org.pinion.maintenance.sizes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.toolkit.internal.BlockSample;

class DagSamplerTest {
    private final Map<Cid, byte[]> blocks = new HashMap<>();
    private final DagSampler sampler = new DagSampler(blocks::get);

    private static PbLink leaf(int number, long bytes) {
        return new PbLink(
                Cid.v1(Cid.RAW, Multihash.sha256(TrackerFakes.cid(number).bytes())), "", bytes);
    }

    private PbLink node(String name, List<PbLink> links) {
        byte[] data = DagPb.encode(new PbNode(links, new byte[] {8, 1}));
        Cid cid = Cid.v1(Cid.DAG_PB, Multihash.sha256(data));
        blocks.put(cid, data);
        return new PbLink(
                cid, name, data.length + links.stream().mapToLong(PbLink::tsize).sum());
    }

    @Test
    void aSampleBoundsWhatIsMissingFromAboveWithoutReadingLeaves() {
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            List<PbLink> leaves = Stream.generate(() -> leaf(random.nextInt(1 << 30), 1000 + random.nextInt(260_000)))
                    .limit(2000)
                    .toList();
            List<PbLink> lacked = leaves.subList(0, 1 + 20 * round);
            PbLink root = node("", leaves);
            DagSampler.Sampled sampled = sampler.sample(root.cid(), 256);
            BitSet missing = new BitSet();
            List<Cid> cids =
                    sampled.pieces().stream().map(BlockSample.Piece::cid).toList();
            lacked.stream()
                    .mapToInt(link -> cids.indexOf(link.cid()))
                    .filter(at -> at >= 0)
                    .forEach(missing::set);

            long bytes = lacked.stream().mapToLong(PbLink::tsize).sum();
            assertThat(sampled.sample().upperBound(missing)).isBetween(bytes, bytes + root.tsize() / 5);
        }
    }

    @Test
    void filesAreSharedBelowAFolderThatHasChanged() {
        List<BlockSample> versions = Stream.of(1, 2)
                .map(page -> node("", List.of(node("post", List.of(leaf(0, 100_000), leaf(page, 100))))))
                .map(root -> sampler.sample(root.cid(), 256).sample())
                .toList();

        assertThat(BlockSample.distinctFraction(versions)).isCloseTo(0.5, within(0.01));
    }

    @Test
    void aPieceIsStoredOnlyWithEverythingBelowIt() {
        PbLink leaf = leaf(1, 100);
        PbLink file = node("a.txt", List.of(leaf));
        BlockSample.Piece piece = new BlockSample.Piece(file.cid(), file.tsize());
        assertThat(sampler.has(piece)).isFalse();

        blocks.put(leaf.cid(), new byte[100]);
        assertThat(sampler.has(piece)).isTrue();
    }

    @Test
    void aDagWithAMissingOrMalformedFolderHasNoSample() {
        PbLink folder = node("post", List.of(leaf(1, 100_000)));
        Cid root = node("", List.of(folder)).cid();

        blocks.put(folder.cid(), new byte[] {-1});
        assertThat(sampler.sample(root, 256).pieces()).isEmpty();
        blocks.remove(folder.cid());
        assertThat(sampler.sample(root, 256).pieces()).isEmpty();
    }
}
