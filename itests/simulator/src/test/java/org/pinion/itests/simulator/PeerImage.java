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
package org.pinion.itests.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.Folders;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** A copy of all that a machine stores, as a snapshot of its file system gives. */
public record PeerImage(
        SimulatedPeer peer,
        Map<Space, List<Datastore.Row>> rows,
        BitSet applied,
        Set<Cid> copies,
        Map<Cid, IpfsPinStatus> pins,
        Map<Path, byte[]> files) {
    private static final byte[] FIRST_KEY = {};

    public static PeerImage of(SimulatedPeer peer) {
        Map<Space, List<Datastore.Row>> rows = new EnumMap<>(Space.class);
        for (Space space : Space.values()) {
            rows.put(space, SimulatedCluster.drain(peer.disk.scan(space, FIRST_KEY, null)));
        }
        return new PeerImage(
                peer,
                rows,
                (BitSet) peer.applied.clone(),
                Set.copyOf(peer.node.copies),
                Map.copyOf(peer.node.pins),
                filesOf(peer));
    }

    /** The machine with its folder, but with a new datastore and so without blocks. */
    public static PeerImage withNewStore(SimulatedPeer peer) {
        return new PeerImage(peer, Map.of(), new BitSet(), Set.of(), Map.of(), filesOf(peer));
    }

    private static Map<Path, byte[]> filesOf(SimulatedPeer peer) {
        Map<Path, byte[]> files = new HashMap<>();
        try (Stream<Path> all = Files.walk(peer.folder())) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    /** Kills the peer, and replaces all that it stores. */
    public void restore() {
        peer.kill();
        WriteBatch batch = new WriteBatch();
        for (Space space : Space.values()) {
            peer.disk.scan(space, FIRST_KEY, null).forEach(row -> batch.delete(space, row.key()));
            rows.getOrDefault(space, List.of()).forEach(row -> batch.put(space, row.key(), row.value()));
        }
        peer.disk.write(batch, Datastore.Durability.SYNC);
        peer.applied.clear();
        peer.applied.or(applied);
        peer.node.copies.clear();
        peer.node.copies.addAll(copies);
        peer.node.pins.clear();
        peer.node.pins.putAll(pins);
        try {
            Folders.delete(peer.folder());
            for (Map.Entry<Path, byte[]> file : files.entrySet()) {
                Files.createDirectories(file.getKey().getParent());
                Files.write(file.getKey(), file.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
