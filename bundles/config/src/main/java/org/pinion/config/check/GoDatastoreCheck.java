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
package org.pinion.config.check;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.pinion.common.text.TextFile;
import org.pinion.config.load.ClusterSettingsReader;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.SectionNames;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.config.internal.ConfigFiles.Store;

/**
 * Detects a datastore of the Go implementation in a peer folder that has no Pinion datastore yet. That datastore is
 * never opened. A peer that knows other peers fetches the pin set from them. A peer that knows none would silently
 * start empty, so its start is refused.
 */
public final class GoDatastoreCheck {
    private GoDatastoreCheck() {}

    public static void check(LoadedConfig loaded, Store store, DaemonFlags flags, List<String> notes)
            throws IOException {
        if (!SectionNames.GO_DATASTORES.contains(store.section())
                || hasFiles(store.folder().resolve(store.factory()))) {
            return;
        }
        String folder = loaded.values("datastore." + store.section()).text("folder");
        Path theirs = loaded.folder().resolve(folder.isEmpty() ? store.section() : folder);
        if (!hasFiles(theirs)) {
            return;
        }
        if (isAlone(loaded, flags)) {
            loaded.faults()
                    .add(theirs + " holds the pins of a Go peer, which cannot be read here: export them with its own"
                            + " \"ipfs-cluster-service state export\" and import them here with"
                            + " \"ipfs-cluster-service state import\", or join its cluster with --bootstrap");
        } else {
            notes.add("NOTICE: " + theirs
                    + " holds the pins of a Go peer and is left untouched: this peer starts empty and"
                    + " fetches the pins from the cluster.");
        }
    }

    private static boolean isAlone(LoadedConfig loaded, DaemonFlags flags) throws IOException {
        SettingValues cluster = loaded.values("cluster");
        Path peerstore = loaded.folder().resolve(ClusterSettingsReader.peerstore(cluster));
        boolean knows = Files.isRegularFile(peerstore)
                && TextFile.read(peerstore).lines().anyMatch(line -> line.startsWith("/"));
        return !knows
                && flags.bootstrap().isEmpty()
                && cluster.texts("peer_addresses").isEmpty();
    }

    private static boolean hasFiles(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            return files.iterator().hasNext();
        }
    }
}
