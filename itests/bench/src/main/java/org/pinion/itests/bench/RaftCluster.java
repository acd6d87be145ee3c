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
package org.pinion.itests.bench;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Three peers of one implementation under Raft, on loopback. */
final class RaftCluster implements AutoCloseable {
    private static final int PEERS = 3;

    private final Path folder;
    private final List<Peer> peers = new ArrayList<>();
    private final List<Runnable> stops = new ArrayList<>();
    private int leader;

    RaftCluster(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /** Writes the files of a Pinion peer that uses Raft. */
    static TestPeer newPeer(Path distribution, Path parent, String name) {
        return new TestPeer(name, parent.resolve(name))
                .of(distribution)
                .initUnhurried(
                        TestCluster.SECRET, json -> json.putObject("consensus").putObject("raft"));
    }

    /** Starts Pinion peers with the IPFS node that {@code node} configures, and waits for a leader. */
    void startPinion(Path distribution, Consumer<ObjectNode> node) throws IOException, InterruptedException {
        startPinion(distribution, PEERS, node);
    }

    /** The same with another number of members. */
    void startPinion(Path distribution, int members, Consumer<ObjectNode> node)
            throws IOException, InterruptedException {
        List<TestPeer> all = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            all.add(newPeer(distribution, folder, "peer" + i));
        }
        List<String> ids = all.stream().map(TestPeer::id).toList();
        for (TestPeer peer : all) {
            peer.knows(all);
            peer.changeConfiguration(node.andThen(json -> members(json, ids)));
            stops.add(peer::close);
            peers.add(Peer.of(peer.startWithoutWaiting()));
        }
        all.forEach(TestPeer::awaitReady);
        leader = ids.indexOf(
                lastLeader("\"leader\":\"(\\w+)", all.get(0).get("/health/raft").body()));
    }

    /** Starts peers of the reference beside one Kubo daemon, and waits for a leader. */
    void startReference(Path program, KuboNode kubo) throws IOException {
        List<ReferencePeer> all = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < PEERS; i++) {
            ReferencePeer peer = new ReferencePeer(program, folder.resolve("peer" + i), kubo, "raft");
            all.add(peer);
            ids.add(peer.id());
            addresses.add(peer.clusterAddress());
        }
        for (ReferencePeer peer : all) {
            peer.configure(json -> members(json, ids));
            String own = peer.clusterAddress();
            stops.add(peer::kill);
            peer.startWithoutWaiting(
                    addresses.stream().filter(one -> !one.equals(own)).toArray(String[]::new));
            peers.add(Peer.of(peer));
        }
        all.forEach(ReferencePeer::awaitAnswer);
        leader = ids.indexOf(lastLeader("Raft Leader: (\\w+)", all.get(0).log()));
    }

    private static void members(ObjectNode json, List<String> ids) {
        ArrayNode all = ((ObjectNode) json.at("/consensus/raft")).putArray("init_peerset");
        ids.forEach(all::add);
    }

    private static String lastLeader(String pattern, String text) throws IOException {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new IOException("no leader is named in " + text))
                .group(1);
    }

    Peer leader() {
        return peers.get(leader);
    }

    Peer follower() {
        return peers.get((leader + 1) % PEERS);
    }

    List<Peer> peers() {
        return List.copyOf(peers);
    }

    List<Integer> apiPorts() {
        return peers.stream().map(Peer::apiPort).toList();
    }

    @Override
    public void close() {
        stops.forEach(Runnable::run);
    }
}
