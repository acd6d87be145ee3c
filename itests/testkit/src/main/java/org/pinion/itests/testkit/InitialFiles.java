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

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.config.internal.JoinSettings;

/**
 * The files of new peers. {@code init} costs a second of CPU time, so it runs once for each distribution and environment; further
 * peers get a copy of its configuration, and an identity of their own. Thread-safe.
 */
final class InitialFiles {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<Key, ObjectNode> CONFIGURATIONS = new ConcurrentHashMap<>();

    private record Key(Path distribution, Map<String, String> environment) {}

    private InitialFiles() {}

    /** Fills the peer's folder as {@code init --ipfs embedded} of that distribution does in that environment. */
    static void write(TestPeer peer, Path distribution, Map<String, String> environment) throws IOException {
        Map<String, String> shared = new HashMap<>(environment);
        shared.remove("IPFS_CLUSTER_PATH");
        String name = shared.remove("CLUSTER_PEERNAME");
        Key key = new Key(distribution, shared);
        Path folder = peer.folder();
        ObjectNode known = CONFIGURATIONS.get(key);
        // A preloaded library watches what init writes, as for a simulated power loss.
        if (known == null || environment.containsKey("LD_PRELOAD") || Files.exists(folder.resolve("identity.json"))) {
            peer.service("init", "--ipfs", "embedded").expectSuccess();
            CONFIGURATIONS.putIfAbsent(key, (ObjectNode)
                    JSON.readTree(folder.resolve("service.json").toFile()));
            mayFound(folder);
            return;
        }
        Files.createDirectories(folder);
        ObjectNode configuration = known.deepCopy();
        configuration.withObject("/cluster").put("peername", name);
        writePrivate(folder.resolve("service.json"), configuration);
        PrivateKey identity = PrivateKey.generate(KeyType.ED25519);
        writePrivate(
                folder.resolve("identity.json"),
                JSON.createObjectNode()
                        .put("id", PeerId.of(identity).toString())
                        .put("private_key", Base64.getEncoder().encodeToString(identity.marshal())));
        Files.writeString(folder.resolve("peerstore"), "");
        mayFound(folder);
    }

    /** The empty file fits any identity, so a test can replace the peer's. The cluster is new, so no member has to be awaited. */
    private static void mayFound(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve("pinion").resolve(JoinSettings.AWAITS_MEMBER_FILE));
        Files.writeString(Files.createDirectories(folder.resolve("pinion")).resolve(JoinSettings.FOUNDER_FILE), "");
    }

    private static void writePrivate(Path file, ObjectNode json) throws IOException {
        Files.writeString(file, json.toPrettyString());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }
}
