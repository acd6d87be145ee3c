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
package org.pinion.consensus.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.consensus.PinsetListener;

/** Peers on real hosts on loopback. The first one begins the cluster, each other one joins it when it is new. */
final class TestCluster implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 30;

    private final Path folder;
    private final Map<String, PrivateKey> keys = new HashMap<>();
    private final Map<String, Object> settings = new HashMap<>();
    private final List<TestPeer> running = new ArrayList<>();

    TestCluster(Path folder) {
        this.folder = folder;
    }

    /** These settings count for peers that are started from now on. */
    void set(String key, Object value) {
        settings.put(key, value);
    }

    /** Gives all peers that are started from now on these peers as their {@code init_peerset}. */
    void setFounders(String... names) {
        set(
                "init.peerset",
                Stream.of(names).map(name -> PeerId.of(key(name)).toString()).toArray(String[]::new));
    }

    /** Gives all peers that are started from now on these peers as their {@code trusted_peers}. */
    void setTrusted(String... names) {
        set("trusted.peers", Stream.of(names).map(name -> id(name).toString()).toArray(String[]::new));
    }

    /** The ID of a peer, which from now on joins only by {@link #rejoin}. */
    PeerId id(String name) {
        return PeerId.of(key(name));
    }

    private PrivateKey key(String name) {
        return keys.computeIfAbsent(name, one -> PrivateKey.generate(KeyType.ED25519));
    }

    TestPeer start(String name) {
        return start(name, List.of());
    }

    /** A new peer joins those that run; one that was here before only starts again. */
    TestPeer start(String name, List<PinsetListener> listeners) {
        return start(name, !keys.containsKey(name) && !running().isEmpty(), listeners);
    }

    /** A peer that was here before joins those that run, as with {@code --bootstrap}. */
    TestPeer rejoin(String name) {
        return start(name, true, List.of());
    }

    /** A peer that was here before, and may never get ready. */
    TestPeer startWithoutWaiting(String name) {
        return launch(name, false, List.of());
    }

    /** A new peer that waits to be added. The caller closes it. */
    TestPeer startWithoutAdding(String name) {
        return new TestPeer(
                key(name),
                running(),
                folder.resolve(name),
                List.of(running().get(0).id()),
                settings,
                List.of());
    }

    /** A peer with {@code --bootstrap}, which nobody adds unless it asks. */
    TestPeer startJoining(String name, PeerId member) {
        TestPeer peer = new TestPeer(key(name), running(), folder.resolve(name), List.of(member), settings, List.of());
        running.add(peer);
        return peer;
    }

    private TestPeer start(String name, boolean joins, List<PinsetListener> listeners) {
        TestPeer peer = launch(name, joins, listeners);
        join(peer.consensus().ready().toCompletableFuture());
        return peer;
    }

    private TestPeer launch(String name, boolean joins, List<PinsetListener> listeners) {
        PrivateKey key = key(name);
        List<PeerId> joined = joins ? List.of(running().get(0).id()) : List.of();
        TestPeer peer = new TestPeer(key, running(), folder.resolve(name), joined, settings, listeners);
        if (joins) {
            join(running.get(0).consensus().addPeer(peer.id()).toCompletableFuture());
        }
        running.add(peer);
        return peer;
    }

    private List<TestPeer> running() {
        running.removeIf(TestPeer::isClosed);
        return running;
    }

    /** Some other running peer. */
    TestPeer other(TestPeer peer) {
        return running().stream().filter(one -> one != peer).findFirst().orElseThrow();
    }

    /** The running peer that leads. */
    TestPeer leader() {
        List<TestPeer> leading = new ArrayList<>();
        Await.until(
                "a leader",
                Duration.ofSeconds(PATIENCE_SECONDS),
                () -> {
                    running().stream()
                            .filter(peer -> peer.consensus().leader().equals(Optional.of(peer.id())))
                            .forEach(leading::add);
                    return leading.isEmpty() ? "no running peer leads" : "";
                },
                () -> "");
        return leading.get(0);
    }

    static void join(CompletableFuture<?> future) {
        future.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        running.forEach(TestPeer::close);
    }
}
