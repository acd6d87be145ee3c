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
package org.pinion.common;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * The files that a peer deletes when it is removed from its cluster, and the mark that its datastore has yet to be cleaned. Whatever is not
 * listed here stays, because a folder may also hold content, backups and the operator's own files. Blocks on the disk.
 */
public final class RemovedPeerFiles {
    /** The copy of the settings without their secrets, from which the operator can take those of the machine, such as its disks. */
    public static final String SETTINGS = "removed-settings.json";

    private static final String IN_ROOT =
            "{service.json.old.*,.service.json.new,service.json.part,swarm.key,operator.token*,peerstore,peerstore.*,raft-member}";

    private static final String IN_OWN =
            "{name-secrets*,*cluster-secret.json*,remote-access.*,policy.json*,.policy.json.new,invitations*,join,"
                    + "trusted-peers*,consensus-*.json,cluster.deny*,authentication-in-use*,s3-setup,shell.history,acme,plugins}";

    private RemovedPeerFiles() {}

    /** The empty file that exists from a removal until the pin set and the records are deleted. */
    public static Path mark(Path peerFolder) {
        return peerFolder.resolve("pinion").resolve("removed");
    }

    /** Durably deletes the files, apart from service.json itself, which may be mounted or a link. */
    public static void delete(Path peerFolder) throws IOException {
        deleteMatches(peerFolder.resolve("pinion"), IN_OWN);
        deleteMatches(peerFolder, IN_ROOT);
    }

    private static void deleteMatches(Path folder, String glob) throws IOException {
        try (DirectoryStream<Path> matches = Files.newDirectoryStream(folder, glob)) {
            for (Path match : matches) {
                try (Stream<Path> tree = Files.walk(match)) {
                    for (Path file : tree.sorted(Comparator.reverseOrder()).toList()) {
                        Files.deleteIfExists(file);
                    }
                }
            }
        }
        DurableFiles.sync(folder);
    }
}
