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

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.consensus.crdt.MemoryNetwork;
import org.pinion.consensus.crdt.TestPeer;
import org.pinion.consensus.crdt.offline.StoredDag;
import org.pinion.consensus.crdt.support.CrdtSettings;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.state.internal.UnpinHolds;

@Tag("slow")
class CatchUpUnpinsTest {

    private static final CrdtSettings OPEN = TestPeer.settings(Map.of());

    @TempDir
    Path folder;

    @Test
    void anUnpinWaitsForTheMissingNodesAlsoOverARestart() {
        try (MemoryNetwork network = new MemoryNetwork();
                TestPeer writer = TestPeer.start(network, folder.resolve("a"), OPEN)) {
            PeerId id = TestPeer.newId();
            Cid replaced = ReplicaTest.pin(1, "").cid();
            Cid removed = ReplicaTest.pin(2, "").cid();
            try (TestPeer reader = TestPeer.start(network, id, folder.resolve("b"), OPEN)) {
                writer.pin(1, "old").join();
                writer.pin(2, "removed").join();
                TestPeer.await("two pins", () -> reader.pins.size() == 2);
            }
            writer.pin(1, "new").join();
            Cid replacement = new StoredDag().summary(writer.store()).heads().get(0);
            writer.unpin(2).join();
            writer.consensus.compact(false, false).toCompletableFuture().join();
            network.lose(replacement::equals);

            try (TestPeer reader = TestPeer.start(network, id, folder.resolve("b"), OPEN)) {
                // the tombstone of the replaced element arrives before its replacement
                TestPeer.await("both tombstones", () -> reader.pins.size() == 0);
                assertThat(UnpinHolds.of(reader.store(), replaced)).isEqualTo(UnpinHolds.Hold.DEFERRED);
                assertThat(reader.events()).isEmpty();
            }
            network.lose(any -> false);

            try (TestPeer reader = TestPeer.start(network, id, folder.resolve("b"), OPEN)) {
                TestPeer.await("the unpin that stands", () -> reader.events().contains("-removed"));
                assertThat(reader.events()).containsExactly("+new", "-removed");
                assertThat(UnpinHolds.of(reader.store(), removed)).isEqualTo(UnpinHolds.Hold.NONE);
            }
        }
    }
}
