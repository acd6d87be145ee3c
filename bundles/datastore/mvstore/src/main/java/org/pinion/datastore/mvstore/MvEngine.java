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
package org.pinion.datastore.mvstore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.pinion.spi.datastore.Space;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One opening of the store's file with its maps. The caller keeps changes of the maps apart from all other uses. */
final class MvEngine {
    static final String FILE = "pinion.mv";
    /** A replaced part of the file is used again only so much later: by then what replaced it is on disk. */
    static final int RETENTION_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.mvstore");
    private static final int CACHE_MEBIBYTES = 32;

    private final SteadyFile file;
    private final MVStore store;
    private final Map<Space, SpaceMap> maps = new EnumMap<>(Space.class);

    /**
     * Opens and locks the file. Opening it for writing makes it when missing, and overwrites what the engine could not
     * recover: see {@link MvInspection}.
     *
     * @throws MVStoreException if it is in use or the engine finds it damaged
     */
    MvEngine(Path path, boolean readOnly) throws IOException {
        file = new SteadyFile(path.toString(), Map.of("cacheSize", CACHE_MEBIBYTES), readOnly);
        try {
            store = new MVStore.Builder()
                    .adoptFileStore(file)
                    .autoCommitDisabled()
                    .autoCommitBufferSize(0)
                    .compress()
                    .open();
            store.setRetentionTime(RETENTION_MILLIS);
            store.setVersionsToKeep(0);
            if (!readOnly) {
                Stream.of(Space.values()).forEach(this::map);
            }
        } catch (RuntimeException e) {
            closeFile();
            // The engine parses some corrupt headers without a check of its own.
            throw e instanceof MVStoreException
                    ? e
                    : DataUtils.newMVStoreException(
                            DataUtils.ERROR_FILE_CORRUPT, "Unreadable header: {0}", e.toString(), e);
        }
    }

    private void closeFile() {
        try {
            file.close();
        } catch (MVStoreException e) {
            LOG.debug("closing a file that could not be used: {}", e.toString());
        }
    }

    SteadyFile file() {
        return file;
    }

    MVStore store() {
        return store;
    }

    /** A read-only opening reads the root page of a map here, so that one corrupt root leaves the others readable. */
    SpaceMap map(Space space) {
        return maps.computeIfAbsent(space, missing -> new SpaceMap(store, space));
    }

    /** Makes later reads come from the file. */
    void emptyCache() {
        // The engine empties its cache whenever the size is set.
        file.setCacheSize(CACHE_MEBIBYTES);
    }

    /** Whether a write has met a corrupt page, in this opening or an earlier one. */
    boolean hasOverlay() {
        return maps.values().stream().anyMatch(map -> map.overlay() != null);
    }

    /** The version of the last commit in the file. */
    long version() {
        return file.lastChunkVersion();
    }
}
