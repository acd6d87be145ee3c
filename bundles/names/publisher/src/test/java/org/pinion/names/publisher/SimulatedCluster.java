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
package org.pinion.names.publisher;

import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.Pin;
import org.pinion.spi.names.ResolvedName;
import org.pinion.spi.records.ClusterRecord;

/** Peers in one thread with a manual clock. Each has its own records, which converge as under CRDT; they share the pin set. */
final class SimulatedCluster {
    final List<SimulatedPeer> peers = new ArrayList<>();
    final Map<Cid, Pin> pins = new HashMap<>();

    /** Content that no peer can fetch. */
    final Set<Cid> unavailable = new HashSet<>();

    /** The IPNS records that peers have sent to the network, in order. */
    final List<IpnsRecord> sent = new ArrayList<>();

    /** What foreign names resolve to; others fail. */
    final Map<String, ResolvedName> foreignNames = new HashMap<>();

    /** The sizes that holders have reported. */
    final Map<Cid, Long> sizes = new HashMap<>();
    /** The quotas on bytes, against which only versions count. */
    final Map<String, Long> quotas = new HashMap<>();

    /** Runs once, when the next write has reached the peers. */
    Runnable afterNextWrite = () -> {};

    int lookups;
    boolean trustsEverybody;

    private final List<Write> writes = new ArrayList<>();
    private Set<SimulatedPeer> separated = Set.of();

    private record Write(String table, String key, Optional<ClusterRecord> record) {}

    /** Starts peers, sorted by ID, so that the first one is the coordinator. */
    SimulatedCluster(int count, Path folder) {
        Stream.generate(() -> PeerId.of(PrivateKey.generate(KeyType.ED25519)))
                .limit(count)
                .sorted()
                .forEach(id -> peers.add(new SimulatedPeer(this, id, folder.resolve(id.toString()))));
        peers.forEach(peer -> peer.start(""));
    }

    /** Implements an interface with one function for each method that is called. */
    static <T> T stub(Class<T> type, Map<String, Function<Object[], ?>> methods, Class<?>... more) {
        Class<?>[] types = Stream.concat(Stream.of(type), Stream.of(more)).toArray(Class<?>[]::new);
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                types,
                (self, method, arguments) -> Objects.requireNonNull(methods.get(method.getName()), method.getName())
                        .apply(arguments)));
    }

    static Cid cid(String content) {
        return Cid.v1(Cid.RAW, Multihash.sha256(content.getBytes(StandardCharsets.UTF_8)));
    }

    SimulatedPeer peer(int index) {
        return peers.get(index);
    }

    /** The running peers that a peer can reach, including itself. */
    List<SimulatedPeer> reachableFrom(SimulatedPeer from) {
        return peers.stream()
                .filter(peer -> peer.isRunning() && separated.contains(peer) == separated.contains(from))
                .toList();
    }

    void separate(SimulatedPeer peer) {
        separated = Set.of(peer);
    }

    /** Ends the partition. Of several writes of a key, the last one wins. */
    void heal() {
        separated = Set.of();
        Map<String, Write> last = new LinkedHashMap<>();
        writes.forEach(write -> last.put(write.table + "/" + write.key, write));
        peers.forEach(peer -> peer.executors.pause());
        for (Write write : last.values()) {
            peers.forEach(peer -> apply(peer, write));
            peers.forEach(peer -> peer.recordChanged(write.table, write.key));
        }
        peers.forEach(peer -> peer.executors.run());
    }

    void write(SimulatedPeer from, String table, String key, Optional<ClusterRecord> record) {
        Write write = new Write(table, key, record);
        writes.add(write);
        List<SimulatedPeer> reached = reachableFrom(from);
        reached.forEach(peer -> apply(peer, write));
        reached.forEach(peer -> peer.recordChanged(table, key));
        Runnable once = afterNextWrite;
        afterNextWrite = () -> {};
        once.run();
    }

    private static void apply(SimulatedPeer peer, Write write) {
        write.record.ifPresentOrElse(
                record -> peer.records.put(write.table, write.key, record.value()),
                () -> peer.records.delete(write.table, write.key));
    }

    /** Removes a pin without asking for claims, as a peer of IPFS Cluster does. */
    Pin unpin(Cid cid) {
        Pin pin = Objects.requireNonNull(pins.remove(cid));
        peers.forEach(peer -> peer.unpinned(pin));
        return pin;
    }

    /** Lets time pass on all peers, second by second. */
    void advance(Duration time) {
        for (long second = 0; second < time.toSeconds(); second++) {
            peers.forEach(peer -> peer.executors.advance(Duration.ofSeconds(1)));
        }
    }

    /** Sets the clocks forward, and lets the periodic work run once. */
    void skip(Duration time) {
        peers.forEach(peer -> peer.executors.setClock(time));
        advance(Duration.ofSeconds(65));
    }
}
