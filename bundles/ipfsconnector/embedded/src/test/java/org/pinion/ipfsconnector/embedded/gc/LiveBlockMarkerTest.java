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
package org.pinion.ipfsconnector.embedded.gc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipfsconnector.embedded.MemoryStore;
import org.pinion.ipfsconnector.embedded.TestStores;
import org.pinion.ipfsconnector.embedded.blockstore.BlockWriter;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.flow.Cursor;

/** The marks, as a collection and the removal of single blocks use them. */
class LiveBlockMarkerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ManualExecutors time = new ManualExecutors();
    private final Blockstore blocks = TestStores.blocks(new MemoryStore(), time::nanoTime);
    private final Block block = new Block(Cid.v1(Cid.RAW, Multihash.sha256(new byte[1])), new byte[1]);

    private final Map<Cid, byte[]> network = new HashMap<>();

    @BeforeEach
    void addABlockWhosePinNeverArrives() {
        BlockWriter.write(Cursor.of(List.of(block)), blocks, () -> false);
        time.advance(Duration.ofHours(2));
    }

    private LiveBlockMarker marker() {
        return new LiveBlockMarker(
                blocks,
                TestStores.health(blocks, new PinStore(blocks.datastore())),
                network::get,
                new LiveBlockMarker.Limits(time::nanoTime, TIMEOUT, 4096));
    }

    private LiveBlockMarker sparingTheBlock() {
        return marker().alsoMarking(visitor -> visitor.accept(block.cid()));
    }

    private List<?> collect(LiveBlockMarker marker) {
        return new GarbageCollector(blocks, marker, GarbageCollector.Skip.ALWAYS).take(10);
    }

    @Test
    void aBlockThatWasSparedWithoutAPinIsLeftToTheNextCollection() {
        assertThat(collect(sparingTheBlock())).isEmpty();
        assertThat(collect(marker())).hasSize(1);
    }

    @Test
    void theTimeoutEndsTheMarkAndTheSweep() {
        LiveBlockMarker marking = sparingTheBlock();
        LiveBlockMarker sweeping = marker();
        time.advance(TIMEOUT.plusSeconds(1));

        assertThatThrownBy(() -> marking.mark(0, 1)).hasMessageContaining("repogc_timeout");
        assertThatThrownBy(() -> collect(sweeping)).hasMessageContaining("repogc_timeout");
        assertThat(blocks.count()).isOne();
    }

    @Test
    void aSingleRemovalReusesItsMarksUntilSomethingIsUnpinned() {
        SingleBlockRemoval removal = new SingleBlockRemoval();
        assertThat(removal.remove(blocks, sparingTheBlock(), block.cid())).isFalse();
        assertThat(removal.remove(blocks, marker(), block.cid())).isFalse();

        blocks.garbage().mayHaveGrown();
        assertThat(removal.remove(blocks, marker(), block.cid())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"64, true", "65, false"})
    void theLinksOfUpToSixtyFourMissingBlocksAreFetched(int missing, boolean complete) {
        Cid root = block.cid();
        for (int level = 0; level < missing; level++) {
            byte[] parent = DagCbor.encode(List.of(root));
            root = Cid.v1(Cid.DAG_CBOR, Multihash.sha256(parent));
            network.put(root, parent);
        }
        new PinStore(blocks.datastore()).put(root, PinStore.ALL, () -> false);
        LiveBlockMarker marker = marker();

        collect(marker);

        assertThat(marker.obstacle() == null).isEqualTo(complete);
        assertThat(blocks.contains(block.cid())).isTrue();
    }
}
