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
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * Fsyncs the log's directory when a segment was created or renamed. Ratis fsyncs only the content of a segment, so a power loss
 * could take a whole new segment with its acknowledged entries. For the thread that writes the log.
 */
public final class LogDirectorySync {

    private final Path directory;
    private @Nullable FileTime modified;
    private @Nullable Path openSegment;

    public LogDirectorySync(Path directory) {
        this.directory = directory;
    }

    /** Called before each flush of the log; costs two {@code stat} calls while nothing has changed. */
    public void syncIfChanged() throws IOException {
        FileTime now = Files.getLastModifiedTime(directory);
        // The modification time alone is too coarse: it misses a second change within one clock tick.
        if (now.equals(modified) && openSegment != null && Files.exists(openSegment)) {
            return;
        }
        List<Path> open = LogRecovery.list(directory, "log_inprogress_*");
        DurableFiles.sync(directory);
        DurableFiles.syncParent(directory); // An installed snapshot is renamed there.
        modified = now;
        openSegment = open.isEmpty() ? null : open.get(0);
    }
}
