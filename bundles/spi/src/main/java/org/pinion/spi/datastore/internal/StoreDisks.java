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
package org.pinion.spi.datastore.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.PrivacyMarks;

/** The disks on which a datastore keeps blocks. Thread-safe; may block on the disk. */
public interface StoreDisks {
    /** The disks that are configured or still have blocks. */
    List<Disk> disks();

    /** The keys in {@link Space#BLOCKS} that are only on failed disks or in missing files. Writing such a block again repairs it. */
    Cursor<byte[]> unavailableBlocks();

    /** Whether a key is one of {@link #unavailableBlocks}. It reads one row, and none while nothing has failed. */
    boolean isUnavailable(byte[] key);

    /** A number that grows after a disk or a file has failed or returned; 0 until the first failure. Never blocks. */
    long faultRevision();

    /**
     * Gives up a disk that cannot be read, so that its folder can take a new one. Its blocks stay unavailable.
     *
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if the folder has no such disk
     */
    void forget(Path folder);

    /**
     * Whether the folder of one of the {@link #disks} is on the index disk, and has blocks only while no other disk has room for them.
     * A capacity in its {@link DiskSetting} makes it a disk like the others. Never blocks.
     */
    default boolean isOverflow(Path folder) {
        return false;
    }

    /**
     * The live marks on the disks that are not used because the {@link PrivacyMarks} in the store's folder lack them. Such a disk counts as
     * failed until the peer has adopted or released its marks. Never blocks.
     */
    default Set<String> unadoptedMarks() {
        return Set.of();
    }

    /** What a disk is used for. */
    enum State {
        /** It takes new blocks. */
        ACTIVE,
        /** Its blocks are being moved to the other disks. */
        DRAINING,
        /** It has no blocks and can be removed. */
        DRAINED,
        /** It is missing, or cannot be read or written. Blocks that can be read stay available. */
        FAILED
    }

    /**
     * One disk.
     *
     * @param folder where the datastore keeps its files
     * @param state what it is used for
     * @param capacityBytes how much the datastore may use
     * @param usedBytes how much it uses; for a failed disk, the size of the blocks that are still only there
     * @param freeBytes how much more fits, within the capacity and the file system; 0 unless it is active
     * @param failure why it has failed; otherwise empty
     */
    record Disk(Path folder, State state, long capacityBytes, long usedBytes, long freeBytes, String failure) {}
}
