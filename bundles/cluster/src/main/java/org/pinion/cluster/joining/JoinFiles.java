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
package org.pinion.cluster.joining;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.FounderFile;

/** What a peer's folder says about its cluster while its datastore is empty. Any thread; blocks on the disk. */
final class JoinFiles {
    private final PeerId self;
    private final Part<PeerFolder> folder;

    JoinFiles(LocalPeer peer) {
        self = peer.id();
        folder = peer.part(PeerFolder.class);
    }

    FounderFile founder() {
        return new FounderFile(folder.get().own(), self);
    }

    boolean awaitsMember() {
        return !Files.notExists(folder.get().own().resolve(JoinSettings.AWAITS_MEMBER_FILE));
    }

    void endWaitForMember() throws IOException {
        Files.deleteIfExists(folder.get().own().resolve(JoinSettings.AWAITS_MEMBER_FILE));
    }

    /** The other peers that the records trusted when this peer last had them. Damaged lines are skipped. */
    Set<PeerId> trusted() throws IOException {
        Set<PeerId> peers = new TreeSet<>();
        if (Files.exists(trustedPeers())) {
            Files.readAllLines(trustedPeers(), StandardCharsets.ISO_8859_1)
                    .forEach(line -> parse(line).ifPresent(peers::add));
        }
        return peers;
    }

    private static Optional<PeerId> parse(String line) {
        try {
            return Optional.of(PeerId.parse(line));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    void saveTrusted(Set<PeerId> peers) throws IOException {
        if (!peers.equals(trusted())) {
            String text = peers.stream().map(peer -> peer + "\n").collect(Collectors.joining());
            DurableFiles.createDirectories(folder.get().own());
            DurableFiles.replace(trustedPeers(), out -> out.write(text.getBytes(StandardCharsets.US_ASCII)));
        }
    }

    private Path trustedPeers() {
        return folder.get().own().resolve("trusted-peers");
    }
}
