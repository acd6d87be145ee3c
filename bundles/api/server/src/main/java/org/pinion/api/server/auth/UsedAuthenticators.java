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
package org.pinion.api.server.auth;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of the authenticators that have ever been in use on this peer, one on each line of a file. They keep the APIs closed
 * after a restart and while an authenticator is stopped. Thread-safe.
 */
final class UsedAuthenticators {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");

    private final @Nullable Path file;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> inUse = new CompletableFuture<>();
    /** Null while there is no file. */
    private @Nullable Set<String> saved;

    private volatile @Nullable String saveFailure;

    /**
     * Reads the file. One that exists means that authentication was in use, even if it is empty or unreadable.
     *
     * @param file null to keep the names in memory only
     */
    UsedAuthenticators(@Nullable Path file) {
        this.file = file;
        if (file != null && !Files.notExists(file)) {
            require();
            try {
                Files.readAllLines(file).stream()
                        .filter(line -> !line.isBlank())
                        .forEach(names::add);
            } catch (IOException e) {
                LOG.warn("{} cannot be read, so the APIs require authentication: {}", file, e.toString());
            }
            saved = Set.copyOf(names);
        }
    }

    boolean any() {
        return inUse.isDone();
    }

    CompletionStage<Void> whenAny() {
        return inUse.minimalCompletionStage();
    }

    /** Notes in memory that authentication is in use, with or without an authenticator. */
    void require() {
        inUse.complete(null);
    }

    Set<String> names() {
        return Collections.unmodifiableSet(names);
    }

    /** Adds a name in memory; returns whether it is new. */
    boolean add(String name) {
        require();
        return names.add(name);
    }

    /** Why the last {@link #save} failed; null if it did not. */
    @Nullable
    String saveFailure() {
        return saveFailure;
    }

    /** Writes the file if it is outdated. Blocks. */
    synchronized void save() {
        Set<String> now = new TreeSet<>(names);
        if (file == null || !any() || now.equals(saved)) {
            return;
        }
        try {
            DurableFiles.createDirectories(Objects.requireNonNull(file.getParent()));
            DurableFiles.replace(
                    file, out -> out.write((String.join("\n", now) + "\n").getBytes(StandardCharsets.UTF_8)));
            saved = now;
            saveFailure = null;
        } catch (IOException e) {
            saveFailure = file + " cannot be written: " + e;
        }
    }
}
