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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.pinion.common.features.FeatureChoice;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.schema.Schema;

/** Saves {@code cluster.features} in service.json, or in a follower's local.json, and leaves the rest of the file as it is on disk. */
public final class FeatureFile {
    private final LoadedConfig loaded;
    private final Path path;

    public FeatureFile(LoadedConfig loaded, DaemonFlags flags) {
        this.loaded = loaded;
        path = loaded.folder().resolve(flags.follow() ? PeerPaths.FOLLOWER_OVERRIDES : ServiceFile.FILE);
    }

    /**
     * The choice that the next start would make. The file may have been edited since {@code running} was read from it.
     *
     * @throws IOException if the file cannot be read, or a variable overrides it
     */
    public FeatureChoice stored(FeatureChoice running) throws IOException {
        if (!variable("features").isEmpty()) {
            throw new IOException("the environment variable " + variable("features") + " overrides " + path);
        }
        ConfigDocument document = read();
        FeatureChoice fallback = isComplete(document) ? FeatureChoice.ALL : running;
        Map<?, ?> section = document.section("cluster");
        Map<?, ?> cluster = section == null ? Map.of() : section;
        String profile = cluster.get("profile") instanceof String name && !name.isEmpty() ? name : fallback.profile();
        return new FeatureChoice(
                variable("profile").isEmpty() ? profile : running.profile(),
                running.components(),
                cluster.get("features") instanceof List<?> list
                        ? list.stream().map(entry -> String.valueOf(entry)).toList()
                        : fallback.entries());
    }

    /** Replaces the list atomically. */
    public void write(List<String> entries) throws IOException {
        ConfigDocument document = read();
        document.set("cluster", "features", entries);
        try {
            PrivateFiles.writeAtomically(
                    Files.exists(path) ? path.toRealPath() : path, JsonTree.pretty(document.json(), 2));
        } catch (IOException e) {
            throw new IOException(path + " cannot be written: " + e, e);
        }
    }

    private boolean isComplete(ConfigDocument document) {
        return path.endsWith(ServiceFile.FILE) && !document.json().containsKey("source");
    }

    private String variable(String key) {
        return loaded.variable(Schema.CLUSTER, Schema.CLUSTER.key(key).orElseThrow());
    }

    private ConfigDocument read() throws IOException {
        if (path.endsWith(PeerPaths.FOLLOWER_OVERRIDES) && Files.notExists(path)) {
            return ConfigDocument.copyOf(Map.of());
        }
        try {
            return ConfigDocument.copyOf(ServiceFile.parse(path));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
