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
package org.pinion.cli.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.ConfigFiles.Reading;

/** The peer of a folder, in this process. */
public final class Daemon {
    /** Flag that makes this terminal the shell of the peer, if it is {@code true}. */
    public static final String SHELL = "pinion.shell";

    /** Flag of {@link ConfigFiles#read} that keeps BouncyCastle, whose signature Java would verify, out of the launcher. */
    static final String LAUNCHING = "pinion.launching";

    private Daemon() {}

    /**
     * Locks the folder, checks its configuration, and runs the peer until a signal ends it. Nothing listens before all of it
     * is fine. The log begins on standard error.
     *
     * @param program its name, for messages
     * @param folder the peer's folder, with service.json and identity.json
     * @param flags what counts for this run, as framework properties: {@code pinion.loglevel}, {@code pinion.bootstrap} …
     * @return the exit status of the process; the caller exits with it, as threads of the peer may still be running
     * @throws CommandFailed if another process works on the folder, or the peer cannot start with this configuration
     */
    public static int run(Surroundings surroundings, String program, Path folder, Map<String, String> flags)
            throws IOException {
        try (FolderLock lock = FolderLock.take(folder, program)) {
            Reading reading = check(surroundings, folder, flags);
            Optional<StoreMarker> marker = reading.store().map(store -> new StoreMarker(folder, store));
            if (marker.isPresent()) {
                marker.get().prepare(flags, surroundings.err());
                RemovedPeerCleanup.beforeUse(folder, reading.store().orElseThrow(), surroundings.err());
            } else {
                StoreMarker.prepareThirdParty(folder, flags);
            }
            if (flags.containsKey(NewStoreFlag.PROPERTY)) {
                DaemonLog.of(surroundings, flags.getOrDefault("pinion.loglevel", ""))
                        .info("a missing data folder is created empty; remove --new-store or " + NewStoreFlag.VARIABLE
                                + " before the next start, or an unmounted disk will go unnoticed");
            }
            lock.writePid();
            int status = KarafLauncher.run(
                    folder,
                    new BootFeatures(folder, reading.features()),
                    flags,
                    () -> marker.ifPresent(one -> one.remember(surroundings.err())));
            reading.store().ifPresent(store -> RemovedPeerCleanup.afterStop(folder, store, surroundings.err()));
            return status;
        }
    }

    private static Reading check(Surroundings surroundings, Path folder, Map<String, String> flags) throws IOException {
        ConfigFiles files = Providers.configFiles();
        Map<String, String> launching = new HashMap<>(flags);
        launching.put(LAUNCHING, "true");
        Reading reading = files.read(folder, surroundings.environment(), launching);
        reading.notes().stream().filter(note -> note.startsWith("NOTICE")).forEach(surroundings.err()::println);
        requireNoFaults(reading);
        List<String> obstacles = files.obstacles(reading.listeners(), List.of());
        if (!obstacles.isEmpty()) {
            throw new CommandFailed(String.join("\nerror ", obstacles));
        }
        return reading;
    }

    static void requireNoFaults(Reading reading) {
        if (!reading.faults().isEmpty()) {
            throw new CommandFailed(
                    "loading configurations: " + String.join("\nerror loading configurations: ", reading.faults()));
        }
    }
}
