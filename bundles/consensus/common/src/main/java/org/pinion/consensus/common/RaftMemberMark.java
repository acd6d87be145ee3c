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
package org.pinion.consensus.common;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * The file that says that a peer has been in a Raft cluster with others, who may still have its pins. It lists those that are still its fellow
 * members, and lies beside service.json, so that it outlasts the log and the datastore. Any thread; blocks on the disk.
 *
 * @param peerFolder the peer's folder
 */
public record RaftMemberMark(Path peerFolder) {
    /** Also true if that cannot be found out. */
    public boolean exists() {
        return !Files.notExists(path());
    }

    /** The other members; empty if there is no file, or if this peer has been removed. */
    public List<PeerId> others() throws IOException {
        return exists() ? Files.readAllLines(path()).stream().map(PeerId::parse).toList() : List.of();
    }

    /** Durably lists the other members. */
    public void record(List<PeerId> others) throws IOException {
        byte[] lines = others.stream()
                .map(peer -> peer + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.US_ASCII);
        if (!exists() || !Arrays.equals(lines, Files.readAllBytes(path()))) {
            DurableFiles.replace(path(), out -> out.write(lines));
        }
    }

    /** Durably deletes the file, because the operator founds a cluster with this peer. */
    public void delete() throws IOException {
        if (Files.deleteIfExists(path())) {
            DurableFiles.syncParent(path());
        }
    }

    private Path path() {
        return peerFolder.resolve("raft-member");
    }
}
