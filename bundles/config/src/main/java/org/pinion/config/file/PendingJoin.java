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
package org.pinion.config.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * The file {@code pinion/join} of an invited Raft peer that is not a member yet. Its addresses stand in for
 * {@code --bootstrap}, without which the peer would form a cluster of its own.
 */
public final class PendingJoin {
    /** More than one, because the inviting peer may be offline by the first start. */
    private static final int MAX_PEERS = 3;

    private PendingJoin() {}

    /** Saves the first address of each of the first peers; the peerstore has the others. */
    public static void write(Path folder, List<Multiaddr> addresses) throws IOException {
        Set<Optional<PeerId>> peers = new HashSet<>();
        String text = addresses.stream()
                .filter(address -> peers.add(address.peerId()))
                .limit(MAX_PEERS)
                .map(Multiaddr::toString)
                .collect(Collectors.joining(","));
        PrivateFiles.createFolder(PeerPaths.own(folder));
        PrivateFiles.writeAtomically(file(folder), text + "\n");
    }

    /** The addresses, separated by commas; empty if no join is pending. */
    public static String read(Path folder) throws IOException {
        return Files.exists(file(folder)) ? Files.readString(file(folder)).strip() : "";
    }

    /** Deletes the file if it exists. */
    public static void delete(Path folder) throws IOException {
        if (Files.exists(file(folder))) {
            Files.deleteIfExists(file(folder));
            DurableFiles.syncParent(file(folder));
        }
    }

    private static Path file(Path folder) {
        return PeerPaths.own(folder).resolve("join");
    }
}
