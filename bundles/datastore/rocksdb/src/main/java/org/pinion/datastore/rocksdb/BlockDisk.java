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

import java.nio.file.Path;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.FreeSpace;

/**
 * The state of a data disk, or of the store's own folder, as of the last probe.
 *
 * @param capacity the configured limit in bytes; 0 for the whole file system
 * @param fileSystem equal for disks that share their free space
 * @param failure why the disk is not healthy; otherwise empty
 */
record BlockDisk(
        long id,
        Path folder,
        DiskIo io,
        Role role,
        long capacity,
        FreeSpace space,
        Object fileSystem,
        Health health,
        String failure) {
    /** The ID of the store's own folder. */
    static final long HOME = 0;

    private static final long MIN_SEGMENT_BYTES = 1L << 20;
    private static final long MAX_SEGMENT_BYTES = 1L << 30;
    private static final int MIN_SEGMENTS = 64;

    /** What the settings say about a disk. */
    enum Role {
        STORING,
        DRAINING,
        /** The disk takes no blocks, and is forgotten once it has none. */
        UNLISTED
    }

    enum Health {
        GOOD,
        UNWRITABLE,
        UNREADABLE
    }

    PackFiles files() {
        return new PackFiles(folder);
    }

    boolean isHome() {
        return id == HOME;
    }

    boolean isReadable() {
        return health != Health.UNREADABLE;
    }

    boolean isWritable() {
        return health == Health.GOOD;
    }

    /** Whether its blocks move to other disks. Those of a data disk do not merely because its line in the settings is gone. */
    boolean isLeaving() {
        return role == Role.DRAINING || (role == Role.UNLISTED && isHome());
    }

    boolean isUnlistedDataDisk() {
        return role == Role.UNLISTED && !isHome();
    }

    boolean isActive() {
        return isWritable() && role == Role.STORING;
    }

    BlockDisk with(Health next, String why) {
        return new BlockDisk(id, folder, io, role, capacity, space, fileSystem, next, why);
    }

    BlockDisk with(Role nextRole, long nextCapacity) {
        return new BlockDisk(id, folder, io, nextRole, nextCapacity, space, fileSystem, health, failure);
    }

    /** The bytes of content that fit into the file system; 0 if it has just vanished. */
    long available() {
        try {
            return space.available();
        } catch (ClusterException vanished) {
            return 0;
        }
    }

    /** The bytes that a copy may take from the reserve if its original on this disk is then deleted. */
    long roomForCopies() {
        try {
            FreeSpace.Room room = space.look();
            // Below a quarter of the reserve, the rows that switch to the copy would be refused.
            return Math.max(0, room.free() - room.reserve() / 4) / 4 * 3;
        } catch (ClusterException vanished) {
            return 0;
        }
    }

    /** The configured capacity, or else the size of the file system. */
    long size() {
        return capacity > 0 || !isReadable() ? capacity : fileSystemBytes();
    }

    long fileSystemBytes() {
        return isHome() ? space.folder().toFile().getTotalSpace() : io.room().total();
    }

    long segmentBytes() {
        return Math.max(MIN_SEGMENT_BYTES, Math.min(MAX_SEGMENT_BYTES, size() / MIN_SEGMENTS));
    }
}
