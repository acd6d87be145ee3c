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
package org.pinion.datastore.rocksdb;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Shows that nobody else has a store open, before the engine takes its own lock. The files of a store that is in use
 * change, and an inspection would take that for damage.
 */
final class FolderClaim implements AutoCloseable {
    /** Closing any channel of the lock file gives up the lock of the whole process, so its own stores are not probed. */
    private static final Set<Path> CLAIMED = ConcurrentHashMap.newKeySet();

    private final Path identity;

    /**
     * Claims an existing folder.
     *
     * @throws ClusterException {@code STORAGE} if it is in use
     */
    FolderClaim(Path folder) throws IOException {
        identity = folder.toAbsolutePath().normalize();
        if (!CLAIMED.add(identity)) {
            throw RocksFailures.inUse(folder);
        }
        boolean free = false;
        try {
            free = isUnlocked(folder.resolve("LOCK"));
        } finally {
            if (!free) {
                close();
            }
        }
        if (!free) {
            throw RocksFailures.inUse(folder);
        }
    }

    private static boolean isUnlocked(Path file) throws IOException {
        if (Files.notExists(file)) {
            return true;
        }
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(file, StandardOpenOption.READ)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) != null;
        }
    }

    @Override
    public void close() {
        CLAIMED.remove(identity);
    }
}
