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
package org.pinion.ipfsconnector.embedded.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;

class BackupPeersTest {
    private static final Multiaddr ADDRESS = Multiaddr.parse("/ip4/127.0.0.1/tcp/1");

    private static PeerId peer(int number) {
        return PeerId.ofBytes(Multihash.sha256(new byte[] {(byte) number}).bytes());
    }

    @Test
    void theBestPeersAreKeptAndAnOutageDoesNotEmptyTheFile(@TempDir Path folder) {
        Path file = folder.resolve("peers");
        Map<PeerId, List<Multiaddr>> many = new LinkedHashMap<>();
        for (int i = 0; i < 100; i++) {
            many.put(peer(i), List.of(ADDRESS));
        }
        new BackupPeers(file).save(many);
        new BackupPeers(file).save(Map.of());
        new BackupPeers(file).save(Map.of(peer(200), List.of(ADDRESS)));

        assertThat(new BackupPeers(file).peers().keySet())
                .hasSize(BackupPeers.MAX_PEERS)
                .startsWith(peer(200), peer(0), peer(1));
    }

    @Test
    void damagedLinesAreSkipped(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("peers"), "\0\0\n\n/ip4/1\n" + ADDRESS + "\n" + ADDRESS.withPeerId(peer(1)));

        assertThat(new BackupPeers(file).peers()).isEqualTo(Map.of(peer(1), List.of(ADDRESS)));
    }
}
