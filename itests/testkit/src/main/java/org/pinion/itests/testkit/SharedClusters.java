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
package org.pinion.itests.testkit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The clusters that the classes marked {@link UsesSharedCluster} share. Each is started on first use and runs until the end of the
 * test run. Its peers have an embedded IPFS node and all APIs, at the ports that {@link TestPeer#port} returns.
 *
 * <p>A cluster keeps what earlier classes left in it. So a test uses names, users and content of its own, and expects nothing about
 * the whole pin set. It undoes what would affect others, such as settings, rules, drains and installed bundles, and never stops a
 * peer. Not thread-safe.
 */
public final class SharedClusters implements AutoCloseable {
    /** The administrator's token in {@link #withUsers()}. */
    public static final String ADMIN_TOKEN = "5ec2e7ad".repeat(8);

    private enum Kind {
        CRDT,
        RAFT,
        WITH_USERS
    }

    private static final int PEERS = 3;

    private final Map<Kind, TestCluster> running = new EnumMap<>(Kind.class);
    private final Map<TestPeer, ProcessHandle> daemons = new HashMap<>();
    private final List<Path> folders = new ArrayList<>();

    SharedClusters() {}

    /** Three CRDT peers without authentication. A test must not create a token here, which would switch it on. */
    public TestCluster crdt() {
        return running.computeIfAbsent(Kind.CRDT, this::start);
    }

    /** Three Raft peers that require a token. The commands and requests of their {@link TestPeer}s send {@link #ADMIN_TOKEN}. */
    public TestCluster raft() {
        return running.computeIfAbsent(Kind.RAFT, this::start);
    }

    /** Three CRDT peers that require a token. The commands and requests of their {@link TestPeer}s send {@link #ADMIN_TOKEN}. */
    public TestCluster withUsers() {
        return running.computeIfAbsent(Kind.WITH_USERS, this::start);
    }

    private TestCluster start(Kind kind) {
        TestCluster cluster = TestCluster.of(PEERS, newFolder(), TestPeer::serveAllApis);
        for (TestPeer peer : cluster.peers()) {
            if (kind == Kind.RAFT) {
                peer.changeConfiguration(json -> useRaft(json, cluster.peers()));
            }
            if (kind != Kind.CRDT) {
                peer.with("CLUSTER_USERS_INITIALTOKEN", ADMIN_TOKEN).with("CLUSTER_TOKEN", ADMIN_TOKEN);
            }
        }
        try {
            cluster.start();
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
        cluster.peers()
                .forEach(peer -> daemons.put(peer, ProcessHandle.of(peer.pid()).orElseThrow()));
        return cluster;
    }

    private static void useRaft(ObjectNode json, List<TestPeer> members) {
        TestPeer.useRaft(json);
        ArrayNode peerset = json.withObject("/consensus/raft").putArray("init_peerset");
        members.forEach(member -> peerset.add(member.id()));
    }

    private Path newFolder() {
        try {
            Path folder = Files.createTempDirectory("pinion-shared");
            folders.add(folder);
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails if a daemon has ended. Its cluster is then discarded, so that the following classes get a new one. */
    void assertUndisturbed() {
        for (TestCluster cluster : running.values()) {
            for (TestPeer peer : cluster.peers()) {
                ProcessHandle daemon = daemons.get(peer);
                if (daemon == null || !daemon.isAlive()) {
                    running.values().remove(cluster);
                    cluster.close();
                    throw new AssertionError("the shared peer " + peer.name() + " has ended; a test that stops"
                            + " peers needs its own\n" + peer.log());
                }
            }
        }
    }

    /** Ends all peers and deletes their folders. JUnit calls this at the end of the run. */
    @Override
    public void close() throws IOException {
        running.values().forEach(TestCluster::close);
        for (Path folder : folders) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
