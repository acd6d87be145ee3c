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
package org.pinion.config.live;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.common.Redaction;
import org.pinion.common.RemovedPeerFiles;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.ValueType;
import org.pinion.spi.config.internal.SecretErasure;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.LoggerFactory;

/** Erases the files of a removed peer, and finds the secrets that its configuration takes from elsewhere. Any thread. */
public final class FolderErasure implements SecretErasure {
    private final RunningConfig config;

    /** Erases the folder of {@code config}. */
    public FolderErasure(RunningConfig config) {
        this.config = config;
    }

    @Override
    public Remains erase() throws IOException {
        // Every change of service.json holds this lock, and one that is under way would bring the file back.
        synchronized (config) {
            return eraseFiles();
        }
    }

    private Remains eraseFiles() throws IOException {
        LoadedConfig loaded = config.current().loaded();
        Path folder = loaded.folder();
        PrivateFiles.createFolder(PeerPaths.own(folder));
        Files.write(RemovedPeerFiles.mark(folder), new byte[0]);
        RemovedPeerFiles.delete(folder);
        List<String> files = new ArrayList<>();
        if (new ServiceFile.Raw(loaded.json(), loaded.origin()).isFetched(folder)) {
            files.add("the configuration at " + Redaction.redact(loaded.origin()));
        }
        deleteServiceFile(folder.resolve(ServiceFile.FILE)).ifPresent(kept -> files.add("the file " + kept));
        // This comes last, so that a full disk keeps no secret from being erased.
        try {
            PrivateFiles.writeAtomically(folder.resolve(RemovedPeerFiles.SETTINGS), config.show(""));
        } catch (IOException e) {
            LoggerFactory.getLogger("org.pinion.config")
                    .warn("cannot save {}: {}", RemovedPeerFiles.SETTINGS, e.toString());
        }
        Stream<String> variables = loaded.schema().sections().stream()
                .flatMap(section -> secretVariables(loaded, section))
                .map(name -> "the variable " + name);
        return new Remains(
                Stream.concat(files.stream(), variables).toList(),
                !files.isEmpty()
                        || Schema.CLUSTER.keys().stream()
                                .filter(key -> key.path().endsWith("secret"))
                                .anyMatch(key ->
                                        !loaded.variable(Schema.CLUSTER, key).isEmpty()));
    }

    /** Returns the file if it stays: one that is mounted, or the target of a link, which other peers may share. */
    private static Optional<Path> deleteServiceFile(Path file) throws IOException {
        Optional<Path> target = Files.isSymbolicLink(file) ? Optional.of(file.toRealPath()) : Optional.empty();
        try {
            Files.deleteIfExists(file);
        } catch (FileSystemException readOnly) {
            return Optional.of(file);
        }
        DurableFiles.syncParent(file);
        return target;
    }

    private static Stream<String> secretVariables(LoadedConfig loaded, Section section) {
        return section.keys().stream()
                .filter(key -> key.secret()
                        && !ValueType.isZero(
                                key.kind().toJson(loaded.values(section.label()).get(key.path()))))
                .map(key -> loaded.variable(section, key))
                .filter(name -> !name.isEmpty());
    }
}
