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

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.consensus.crdt.MemoryNetwork;
import org.pinion.consensus.crdt.TestPeer;
import org.pinion.consensus.crdt.support.CrdtSettings;
import org.pinion.datastore.rocksdb.RocksFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.OfflineState;
import org.pinion.state.JsonOfflineState;

/** Checks what the commands for a stopped peer do to the DAG. */
class OfflineCrdtTest {
    private static final CrdtSettings OPEN = TestPeer.settings(Map.of());

    @TempDir
    Path folder;

    private final OfflineState offline = new JsonOfflineState();

    @Test
    void afterACleanupAPeerStartsEmpty() throws Exception {
        pinsAndStops("a", 3);

        try (OpenDatastore store = new RocksFactory().open(folder.resolve("a"), Map.of())) {
            offline.clean(store);
            for (Space space : Space.values()) {
                try (Cursor<?> rows = store.scan(space, new byte[0], null)) {
                    assertThat(rows.next()).as(space.name()).isNull();
                }
            }
        }
    }

    @Test
    void importedPinsReplaceWhatWasAgreedAndReachTheOthers() throws Exception {
        pinsAndStops("old", 3);
        pinsAndStops("new", 1);
        byte[] lines = export("new");
        try (OpenDatastore store = new RocksFactory().open(folder.resolve("old"), Map.of())) {
            offline.importFrom(store, new ByteArrayInputStream(lines), privacy -> {});
        }

        try (MemoryNetwork network = new MemoryNetwork();
                TestPeer imported = TestPeer.start(network, folder.resolve("old"), OPEN);
                TestPeer other = TestPeer.start(network, folder.resolve("other"), OPEN)) {
            TestPeer.await("the imported pin at another peer", () -> other.pins.size() == 1);
            assertThat(other.names()).isEqualTo(imported.names()).containsValue("n0");
        }
    }

    private void pinsAndStops(String name, int pins) {
        try (MemoryNetwork network = new MemoryNetwork();
                TestPeer peer = TestPeer.start(network, folder.resolve(name), OPEN)) {
            for (int i = 0; i < pins; i++) {
                peer.pin(i, "n" + i).join();
            }
        }
    }

    private byte[] export(String name) throws IOException {
        try (OpenDatastore store = new RocksFactory().open(folder.resolve(name), Map.of())) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            offline.exportTo(store, out, Privacy.PUBLIC);
            assertThat(out.toString(StandardCharsets.UTF_8)).contains("\"name\":\"n0\"");
            return out.toByteArray();
        }
    }
}
