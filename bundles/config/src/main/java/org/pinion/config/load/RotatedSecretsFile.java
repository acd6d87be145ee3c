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
package org.pinion.config.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.schema.SettingValues;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The cluster secrets of a peer that cannot write them to where they are configured, such as a variable. Each overrides only the configured
 * value whose hash stands beside it, and all lapse with another {@code cluster.secret}. For one {@link LoadedConfig}; blocks on the disk.
 */
public final class RotatedSecretsFile {
    private static final String SECRET = "secret";
    private static final List<String> KEYS = List.of(SECRET, "next_secret", "previous_secret");
    private static final String OVERRIDES = "_overrides";

    private final Path folder;
    private final Path file;

    /** By key, the hash of the configured value. */
    private final Map<String, String> configured = new LinkedHashMap<>();

    private boolean inForce;

    RotatedSecretsFile(Path peerFolder) {
        folder = PeerPaths.own(peerFolder);
        file = folder.resolve("cluster-secret.json");
    }

    /** A file that cannot be read is a fault, because the configured secret may be one that a removed machine has. */
    void applyTo(SettingValues cluster, List<String> faults) {
        KEYS.forEach(key -> configured.put(key, hash(cluster.text(key))));
        if (!Files.isDirectory(folder)) {
            return;
        }
        try {
            Map<String, ?> stored = JsonTree.parseObject(Files.readString(file));
            inForce = overrides(stored, SECRET);
            for (String key : KEYS) {
                if (inForce && overrides(stored, key)) {
                    cluster.set(key, digits(stored, key));
                }
            }
        } catch (NoSuchFileException e) {
            inForce = false;
        } catch (IOException | IllegalArgumentException e) {
            faults.add(
                    file + " cannot be read (" + e.getClass().getSimpleName()
                            + "); run this as the peer's account, or configure the cluster's current secret and delete the file");
        }
    }

    private boolean overrides(Map<String, ?> stored, String key) {
        return digits(stored, key + OVERRIDES).equals(configured.get(key));
    }

    private static String digits(Map<String, ?> stored, String key) {
        if (stored.get(key) instanceof String text && text.matches("([0-9a-f]{64})?")) {
            return text;
        }
        throw new IllegalArgumentException(key);
    }

    private static String hash(String secret) {
        return HexFormat.of()
                .formatHex(Multihash.sha256(secret.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII))
                        .digest());
    }

    /** Whether the file overrides the configuration. */
    public boolean isInForce() {
        return inForce;
    }

    /** Durably stores all three secrets, by their keys in the section {@code cluster}. */
    public void write(Map<String, String> secrets) throws IOException {
        Map<String, String> stored = new LinkedHashMap<>();
        KEYS.forEach(key -> stored.put(key, secrets.getOrDefault(key, "")));
        configured.forEach((key, hash) -> stored.put(key + OVERRIDES, hash));
        PrivateFiles.createFolder(folder);
        PrivateFiles.writeAtomically(file, JsonTree.pretty(stored, 2));
    }

    /** Only for a daemon whose configuration has no faults, because other programs may run without its variables. */
    public void deleteIfSuperseded() throws IOException {
        if (!inForce) {
            Files.deleteIfExists(file);
        }
    }
}
