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
package org.pinion.client;

import java.util.List;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.disks.DiskStatus;

/**
 * Manages the disks on which the contacted peer keeps blocks. A folder is an absolute path on the peer's machine. See
 * {@link ClusterTopics} for threads and errors.
 */
public final class DiskCalls {
    private final DocumentCalls calls;

    DiskCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The disks with their states and space. */
    public List<DiskStatus> list() {
        return calls.request("GET", "/disks").list(DiskStatus.class);
    }

    /** Adds a disk on which blocks may take the whole file system, or ends its drain. */
    public CommandResult add(String folder) {
        return calls.request("POST", "/disks").with("folder", folder).one(CommandResult.class);
    }

    /** Adds a disk with a capacity, or changes its capacity. */
    public CommandResult add(String folder, long capacityBytes) {
        return calls.request("POST", "/disks")
                .with("folder", folder)
                .with("capacity", capacityBytes)
                .one(CommandResult.class);
    }

    /** Begins to move the blocks of a disk to the peer's other disks. */
    public CommandResult drain(String folder) {
        return calls.request("POST", "/disks/drain").with("folder", folder).one(CommandResult.class);
    }

    /**
     * Removes a drained or failed disk; {@code force} gives up the blocks of a failed one that are not repaired yet.
     */
    public CommandResult remove(String folder, boolean force) {
        return calls.request("DELETE", "/disks")
                .with("folder", folder)
                .with("force", force)
                .one(CommandResult.class);
    }

    /** Gives up the blocks that the peer has recovered from its disks and that no pin needs. Restore all pins first. */
    public CommandResult release() {
        return calls.request("POST", "/disks/release").one(CommandResult.class);
    }
}
