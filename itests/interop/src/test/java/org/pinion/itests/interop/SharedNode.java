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
package org.pinion.itests.interop;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;

/** The peers of {@link EmbeddedNodeTest}. They start on first use, so skipped cases start none. Not thread-safe. */
final class SharedNode {
    /** The embedded node's listen addresses by transport. */
    static final Map<String, String> ADDRESSES = Map.of(
            "tcp", TeamPeer.address(TestPeer.freePort()),
            "ws", TeamPeer.address(TestPeer.freePort()) + "/ws",
            "quic", "/ip4/127.0.0.1/udp/" + TestPeer.freePort() + "/quic-v1");

    /** A further listen address in the node's settings, which it does not support. */
    static final String UNSUPPORTED = "/ip4/127.0.0.1/udp/0/webrtc-direct";

    /** The credentials of the pinning service. */
    static final String USER = "user";

    static final String PASSWORD = "password";

    private static final String EMBEDDED = "embedded";
    private static final String BESIDE = "beside";
    private static final Map<String, TestPeer> PEERS = new HashMap<>();
    private static @Nullable Path folder;

    private SharedNode() {}

    /** Sets the folder in which the peers will keep their files. */
    static void open(Path parent) {
        folder = parent;
    }

    /** A peer with an embedded node and all APIs, alone in its cluster. */
    static TestPeer embedded() {
        TestPeer running = PEERS.get(EMBEDDED);
        if (running != null) {
            return running;
        }
        return create(EMBEDDED)
                .init("", json -> {
                    json.withObject("/cluster").put("secret", "");
                    TestPeer.serveAllApis(json);
                    json.withObject("/api/pinsvcapi/basic_auth_credentials").put(USER, PASSWORD);
                    for (String open : List.of("restapi", "ipfsproxy", "kuborpc")) {
                        json.withObject("/api/" + open).put("authentication", "none");
                    }
                    ArrayNode listen =
                            json.withObject("/ipfs_connector/embedded").putArray("listen_multiaddresses");
                    ADDRESSES.values().forEach(listen.add(UNSUPPORTED)::add);
                })
                .start();
    }

    /** A peer without an embedded node, alone in its cluster. From now on it uses the Kubo RPC API at this multiaddress. */
    static TestPeer beside(String nodeAddress) {
        TestPeer running = PEERS.get(BESIDE);
        if (running != null) {
            set(running, "ipfs_connector.ipfshttp.node_multiaddress", nodeAddress);
            return running;
        }
        return create(BESIDE)
                .init("", json -> {
                    json.withObject("/cluster").put("secret", "");
                    json.putObject("ipfs_connector").putObject("ipfshttp").put("node_multiaddress", nodeAddress);
                })
                .start();
    }

    /** Changes a setting of a running peer, and waits until the peer is ready again. */
    static void set(TestPeer peer, String key, String value) {
        peer.service("shell", "-c", "cluster:config-set " + key + " " + value).expectSuccess();
        peer.awaitReady();
    }

    private static TestPeer create(String name) {
        TestPeer peer = new TestPeer(name, Objects.requireNonNull(folder).resolve(name));
        PEERS.put(name, peer);
        return peer;
    }

    /** Ends the peers. */
    static void close() {
        PEERS.values().forEach(TestPeer::close);
        PEERS.clear();
    }
}
