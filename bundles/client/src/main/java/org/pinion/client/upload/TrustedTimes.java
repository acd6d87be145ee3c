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
package org.pinion.client.upload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides whether the times of a file would show its next change. Thread-safe. */
final class TrustedTimes {
    /**
     * Linux sets the times at the first write to a mapped page, and again only after it has written that page back, which takes up to
     * 35 s. This also covers the resolution of the times, and the attribute cache of NFS.
     */
    static final Duration SETTLING = Duration.ofMinutes(1);

    /** FAT has no change time, FUSE and SMB pass on what a program has set, and tmpfs never notices a write to a mapped page. */
    private static final Set<String> FILE_SYSTEMS = Set.of(
            "apfs",
            "bcachefs",
            "btrfs",
            "ext2",
            "ext3",
            "ext4",
            "f2fs",
            "hfs",
            "jfs",
            "nfs",
            "nfs4",
            "overlay",
            "ufs",
            "xfs",
            "zfs");

    private final InstantSource clock;
    private final Predicate<String> keepsTimes;
    private final Map<Object, Boolean> devices = new ConcurrentHashMap<>();

    TrustedTimes(InstantSource clock) {
        this(clock, FILE_SYSTEMS::contains);
    }

    /** {@code keepsTimes} gets the type of a file system. */
    TrustedTimes(InstantSource clock, Predicate<String> keepsTimes) {
        this.clock = clock;
        this.keepsTimes = keepsTimes;
    }

    Instant now() {
        return clock.instant();
    }

    /** The time of the inode's last change, which programs cannot set back; null if it cannot be trusted. */
    @Nullable
    FileTime changeTime(Path file) {
        if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return null;
        }
        try {
            Map<String, Object> inode = Files.readAttributes(file, "unix:ctime,dev");
            return inode.get("ctime") instanceof FileTime changed
                            && !changed.toInstant().plus(SETTLING).isAfter(now())
                            && devices.computeIfAbsent(
                                    Objects.requireNonNull(inode.get("dev")), device -> isOnTrustedFileSystem(file))
                    ? changed
                    : null;
        } catch (IOException reportedWhenRead) {
            return null;
        }
    }

    private boolean isOnTrustedFileSystem(Path file) {
        try {
            return keepsTimes.test(Files.getFileStore(file).type());
        } catch (IOException unknown) {
            return false;
        }
    }
}
