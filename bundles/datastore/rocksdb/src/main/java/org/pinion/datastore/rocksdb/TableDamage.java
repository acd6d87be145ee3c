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

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Space;
import org.rocksdb.RocksDBException;

/** The corrupt files that reads and compactions of an open store have met. Any thread. */
final class TableDamage {
    private static final Pattern TABLE = Pattern.compile("(\\d+\\.sst)");

    private final Path folder;
    private final Set<String> tables = ConcurrentHashMap.newKeySet();
    private final Set<Space> uncompacted = ConcurrentHashMap.newKeySet();
    private volatile @Nullable String blobFailure;

    TableDamage(Path folder) {
        this.folder = folder;
    }

    /** Notes the table that a failure names; returns its file name, or null if it names none. */
    @Nullable
    String note(RocksDBException failure) {
        Matcher name = TABLE.matcher(String.valueOf(failure.getMessage()));
        if (!RocksFailures.isCorruption(failure) || !name.find()) {
            return null;
        }
        tables.add(name.group(1));
        return name.group(1);
    }

    /**
     * Takes the failure with which the engine has stopped writing. Returns whether a new opening that does not compact
     * {@link #uncompacted} will get past it.
     */
    boolean isolate(RocksDBException failure, RocksEngine engine) {
        String table = note(failure);
        if (table != null) {
            return engine.db().getLiveFilesMetaData().stream()
                    .filter(file -> file.fileName().endsWith("/" + table))
                    .map(RocksEngine::spaceOf)
                    .anyMatch(space -> space != null && uncompacted.add(space));
        }
        // Only a requested compaction reads blobs.
        String message = String.valueOf(failure.getMessage());
        if (RocksFailures.isCorruption(failure)
                && message.toLowerCase(Locale.ROOT).contains("blob")) {
            blobFailure = message;
            return true;
        }
        return false;
    }

    void blobsCompacted() {
        blobFailure = null;
    }

    /** The spaces with a corrupt table that stops their compaction. */
    Set<Space> uncompacted() {
        return uncompacted;
    }

    /** One line for people; null if no damage is known. */
    @Nullable
    String describe() {
        tables.removeIf(table -> Files.notExists(folder.resolve(table)));
        if (!tables.isEmpty()) {
            return "corrupt data in " + new TreeSet<>(tables) + " of " + folder
                    + (uncompacted.isEmpty()
                            ? ""
                            : ": " + new TreeSet<>(uncompacted) + " cannot be compacted, so it grows and gets slower");
        }
        String blob = blobFailure;
        return blob == null
                ? null
                : "a corrupt value in " + folder + " (" + blob + ") keeps garbage collection from freeing all space"
                        + " until it is repaired";
    }
}
