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
package org.pinion.itests.acceptance;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.pinion.itests.testkit.Folders;
import org.pinion.itests.testkit.PeerReset;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * A cluster of one peer, for tests of an API that need an empty pin set or listeners and credentials of their own, which a shared
 * cluster cannot give them. The classes marked {@link UsesSinglePeer} take turns on it, and {@link #reset} replaces a new start.
 *
 * <p>Except in the {@link org.pinion.itests.testkit.LastSharedUser}, a test never stops the peer, and removes the cluster records that
 * it adds, such as users and webhooks. Not thread-safe.
 */
final class SinglePeer implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path folder = newFolder();
    private final TestPeer peer = new TestPeer("peer", folder);
    private final ObjectNode plain = JSON.createObjectNode();
    private final ObjectNode atStart = JSON.createObjectNode();
    private final String bootstrapAddress = "/ip4/127.0.0.1/tcp/" + TestPeer.freePort();
    private String startLog = "";

    private SinglePeer() {
        peer.init(TestCluster.SECRET, json -> plain.setAll(json.deepCopy()));
    }

    /** Starts a peer with two harmless mistakes of an operator, so that the tests of their reports need no start of their own. */
    static SinglePeer startWithMistakes() {
        SinglePeer single = new SinglePeer();
        single.peer.changeConfiguration(json -> {
            TestPeer.serveAllApis(json);
            json.withObject("/api").remove("gateway");
            json.withObject("/api/restapi").putObject("basic_auth_credentials").put("me", "first");
            for (String open : List.of("ipfsproxy", "kuborpc", "pinsvcapi")) {
                json.withObject("/api/" + open).put("authentication", "none");
            }
        });
        return single.start("--bootstrap", single.bootstrapAddress);
    }

    /** Starts a peer that has nothing to report. */
    static SinglePeer startFaultless() {
        return new SinglePeer().start();
    }

    private SinglePeer start(String... arguments) {
        peer.changeConfiguration(json -> atStart.setAll(json.deepCopy()));
        try {
            peer.start(arguments);
        } catch (RuntimeException | AssertionError e) {
            peer.close();
            throw e;
        }
        startLog = peer.log();
        return this;
    }

    private static Path newFolder() {
        try {
            return Files.createTempDirectory("pinion-single");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the running peer without pins or garbage, and configured as {@link TestPeer#init} does with this change. */
    TestPeer reset(Consumer<ObjectNode> change) {
        PeerReset.loadConfiguration(peer, plain);
        PeerReset.removeContent(List.of(peer));
        ObjectNode changed = plain.deepCopy();
        change.accept(changed);
        if (!changed.equals(plain)) {
            PeerReset.loadConfiguration(peer, changed);
        }
        return peer;
    }

    /**
     * Resets the peer to the configuration of its start. After {@link #startWithMistakes}, the REST API then requires the
     * password "first" of the user "me", while the IPFS proxy, the Kubo RPC API and the pinning service are open.
     */
    TestPeer resetToStart() {
        return reset(json -> json.setAll(atStart.deepCopy()));
    }

    /** What the peer had logged when it first became ready. */
    String startLog() {
        return startLog;
    }

    /** The address that {@link #startWithMistakes} passes as {@code --bootstrap}. It lacks a peer ID. */
    String bootstrapAddress() {
        return bootstrapAddress;
    }

    /** Ends the peer and deletes its folder. */
    @Override
    public void close() throws IOException {
        peer.close();
        Folders.delete(folder);
    }
}
