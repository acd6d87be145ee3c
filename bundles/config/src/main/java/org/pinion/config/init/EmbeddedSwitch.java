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
package org.pinion.config.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.NodeSwitch;
import org.pinion.spi.datastore.internal.DurableFiles;

/** Moves a stopped peer from Kubo to the embedded node. Nothing is written before everything is checked. */
public final class EmbeddedSwitch implements NodeSwitch {
    private static final String KUBO = "ipfs_connector.ipfshttp";
    private static final String EMBEDDED = "ipfs_connector.embedded";
    private static final String KUBO_RPC = "api.kuborpc";

    /** For {@code ServiceLoader}. */
    public EmbeddedSwitch() {}

    @Override
    public List<String> toEmbedded(Path folder, Path kuboRepository, Map<String, String> environment)
            throws IOException {
        try {
            return apply(folder.toAbsolutePath().normalize(), new KuboConfig(kuboRepository), environment);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "switching to the embedded node: " + LoadedConfig.text(e), e);
        }
    }

    private static List<String> apply(Path folder, KuboConfig kubo, Map<String, String> environment)
            throws IOException {
        PrivateKey key = kubo.key();
        Path file = folder.resolve(ServiceFile.FILE);
        ConfigDocument document = ConfigDocument.copyOf(ServiceFile.parse(file));
        Map<?, ?> connector = document.section(KUBO);
        List<String> lines = new ArrayList<>();
        if (connector != null) {
            LoadedConfig loaded = LoadedConfig.of(folder, environment);
            Map<String, Object> node = nodeSettings(loaded.schema().get(EMBEDDED), connector);
            node.putAll(kubo.settings(lines));
            document.only("ipfs_connector", "embedded", node);
            addRpcApi(document, String.valueOf(connector.get("node_multiaddress")), kubo, lines);
            List<String> faults = loaded.with(new ServiceFile.Raw(document.json(), file.toString()))
                    .faults();
            if (!faults.isEmpty()) {
                throw new IllegalArgumentException(
                        "the new configuration would be invalid: " + String.join("; ", faults));
            }
            if (!"auto".equals(node.get("storage_max"))) {
                lines.add("The node refuses blocks beyond " + EMBEDDED + ".storage_max, which is "
                        + node.get("storage_max") + ". Raise it if Kubo holds more, or set it to auto.");
            }
        } else if (document.section(EMBEDDED) == null) {
            throw new IllegalArgumentException(
                    file + " has no section " + KUBO + "; a configuration that comes from a URL must be changed there");
        } else if (kubo.isInPrivateNetwork()
                && LoadedConfig.of(folder, environment)
                        .values(EMBEDDED)
                        .text("swarm_key")
                        .isEmpty()) {
            throw new IllegalArgumentException(
                    "Kubo is in a private IPFS network, and this peer's node would serve the content to anyone; first set "
                            + EMBEDDED + ".swarm_key to the last line of Kubo's swarm.key");
        }
        // The key first: a node that started without it would generate another identity.
        writeKey(PeerPaths.own(folder).resolve("ipfs").resolve("key"), key, lines);
        if (connector != null) {
            lines.add("previous configuration kept as " + PrivateFiles.backUp(file) + ".");
            PrivateFiles.writeAtomically(file, JsonTree.pretty(document.json(), 2));
        }
        lines.add("The embedded node has Kubo's peer ID " + PeerId.of(key) + ", but not its blocks yet. Start Kubo with"
                + " --offline and another API port, start this peer, and run: ipfs-cluster-ctl import kubo "
                + (kubo.isInPrivateNetwork() ? "--from-private " : "") + "ADDRESS");
        return lines;
    }

    /** What {@code init --ipfs embedded} sets, and the timeouts and switches that both connectors have. */
    private static Map<String, Object> nodeSettings(Section embedded, Map<?, ?> connector) {
        Map<String, Object> node = new LinkedHashMap<>();
        for (SettingKey key : embedded.keys()) {
            Object value = connector.containsKey(key.path()) ? connector.get(key.path()) : key.embeddedInit();
            if (value != null) {
                node.put(key.path(), value);
            }
        }
        return node;
    }

    /** The node's RPC API takes the place of Kubo's, unless that would drop Kubo's authentication or leave this machine. */
    private static void addRpcApi(ConfigDocument document, String address, KuboConfig kubo, List<String> lines) {
        if (document.section(KUBO_RPC) != null) {
            return;
        }
        if (address.matches("/ip4/127\\.0\\.0\\.1/tcp/\\d+") && !kubo.requiresApiToken()) {
            document.add(KUBO_RPC, Map.of("listen_multiaddress", address));
        } else {
            lines.add("not taken over: Kubo's RPC API. Add the section " + KUBO_RPC
                    + ", which has no authentication, if the IPFS proxy or another program needs it");
        }
    }

    private static void writeKey(Path file, PrivateKey key, List<String> lines) throws IOException {
        byte[] bytes = key.marshal();
        if (Files.exists(file) && !Arrays.equals(Files.readAllBytes(file), bytes)) {
            lines.add("previous key of the embedded node kept as " + PrivateFiles.backUp(file) + ".");
        }
        PrivateFiles.createFolder(file.resolveSibling(".").normalize());
        DurableFiles.replacePrivately(file, out -> out.write(bytes));
    }
}
