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

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * DHT peers through which the node can join when its bootstrap peers are unreachable. The file has one address with
 * {@code /p2p} per line. It is only a cache, so read and write errors are logged and ignored. For one thread; methods
 * block on disk I/O.
 */
final class BackupPeers {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    static final int MAX_PEERS = 32;
    private static final int MAX_ADDRESSES = 8;
    private static final int MAX_FILE_BYTES = 256 << 10;

    private final Path file;
    private Map<PeerId, List<Multiaddr>> peers = new LinkedHashMap<>();

    /** Reads the file, if there is one. */
    BackupPeers(Path file) {
        this.file = file;
        try (InputStream in = Files.newInputStream(file)) {
            new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8)
                    .lines()
                    .forEach(this::parse);
        } catch (NoSuchFileException firstStart) {
            LOG.debug("there are no saved DHT peers in {}", file);
        } catch (IOException e) {
            LOG.warn(
                    "cannot read the saved DHT peers in {}, joining through routing_bootstrap only: {}",
                    file,
                    e.toString());
        }
    }

    private void parse(String line) {
        try {
            Multiaddr address = Multiaddr.parse(line.strip());
            address.peerId().ifPresent(peer -> add(peers, peer, address.withoutPeerId()));
        } catch (IllegalArgumentException e) {
            LOG.debug("skipping a line of {}: {}", file, e.getMessage());
        }
    }

    private static void add(Map<PeerId, List<Multiaddr>> to, PeerId peer, Multiaddr address) {
        if (to.size() < MAX_PEERS || to.containsKey(peer)) {
            List<Multiaddr> addresses = to.computeIfAbsent(peer, id -> new ArrayList<>());
            if (addresses.size() < MAX_ADDRESSES && !addresses.contains(address)) {
                addresses.add(address);
            }
        }
    }

    /** The saved peers with their addresses. */
    Map<PeerId, List<Multiaddr>> peers() {
        return peers;
    }

    /**
     * Saves peers, the best first. Earlier ones fill the remaining entries, so that an outage does not empty the file.
     */
    void save(Map<PeerId, List<Multiaddr>> current) {
        Map<PeerId, List<Multiaddr>> next = new LinkedHashMap<>();
        current.forEach((peer, addresses) -> addresses.forEach(address -> add(next, peer, address)));
        peers.forEach((peer, addresses) -> {
            if (!next.containsKey(peer)) {
                addresses.forEach(address -> add(next, peer, address));
            }
        });
        if (next.equals(peers)) {
            return;
        }
        StringBuilder text = new StringBuilder();
        next.forEach((peer, addresses) -> addresses.forEach(
                address -> text.append(address.withPeerId(peer)).append('\n')));
        try {
            DurableFiles.replace(file, out -> out.write(text.toString().getBytes(StandardCharsets.UTF_8)));
            peers = next;
        } catch (IOException e) {
            LOG.warn("cannot save the known DHT peers in {}, trying again later: {}", file, e.toString());
        }
    }
}
