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
package org.pinion.consensus.raft.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.pinion.ipld.multiformats.PeerId;

/** The locations of the files that Ratis keeps in a data folder. They are named after the Raft group. */
public final class RatisFiles {
    /** The group is the same on all peers; the cluster secret is what separates clusters. */
    public static final RaftGroupId GROUP =
            RaftGroupId.valueOf(UUID.nameUUIDFromBytes("pinion".getBytes(StandardCharsets.US_ASCII)));

    private RatisFiles() {}

    /** Returns the directory of the log segments in a data folder. */
    static Path logDirectory(Path folder) {
        return folder.resolve(GROUP.getUuid().toString()).resolve("current");
    }

    /** Returns the file in which Ratis records the members. */
    static Path membersFile(Path folder) {
        return logDirectory(folder).resolve("raft-meta.conf");
    }

    /** Reads the members that a stopped engine last recorded in its folder. */
    static List<PeerId> membersIn(Path folder) throws IOException {
        Path noted = membersFile(folder);
        return LogEntryProto.parseFrom(Files.readAllBytes(noted)).getConfigurationEntry().getPeersList().stream()
                .map(member -> PeerId.parse(member.getId().toStringUtf8()))
                .toList();
    }
}
