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
import java.util.ArrayList;
import java.util.List;
import org.pinion.spi.config.internal.ByteSize;

/**
 * One item of the setting {@code disks}, written as {@code FOLDER}, {@code FOLDER=CAPACITY} or {@code FOLDER=drain}.
 *
 * @param folder an absolute path
 * @param capacityBytes how much the datastore may use; 0 for all that the file system has
 * @param drain whether its blocks are moved to the other disks
 */
public record DiskSetting(Path folder, long capacityBytes, boolean drain) {
    /** What stands in place of the capacity of a disk that is drained. */
    public static final String DRAIN = "drain";

    private static final int MAX_DISKS = 256;
    /** A smaller number probably lacks its unit. */
    private static final long MIN_CAPACITY_BYTES = 1_000_000;

    /**
     * Reads one item.
     *
     * @throws IllegalArgumentException with the reason
     */
    public static DiskSetting parse(String item) {
        if (item.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the folder of a disk must not contain control characters");
        }
        String[] parts = item.split("=", 2);
        Path folder = Path.of(parts[0]).normalize();
        if (!folder.isAbsolute() || folder.getNameCount() == 0) {
            throw new IllegalArgumentException(
                    "the folder \"" + parts[0] + "\" must be an absolute path such as /mnt/disk1");
        }
        if (parts.length == 1 || parts[1].equals(DRAIN)) {
            return new DiskSetting(folder, 0, parts.length == 2);
        }
        if (!ByteSize.isOne(parts[1]) || ByteSize.parse(parts[1]) < MIN_CAPACITY_BYTES) {
            throw new IllegalArgumentException(
                    "the capacity \"" + parts[1] + "\" of " + folder + " must be a size of at least 1MB, such as 4TB");
        }
        return new DiskSetting(folder, ByteSize.parse(parts[1]), false);
    }

    /**
     * Reads the whole setting.
     *
     * @throws IllegalArgumentException if an item is malformed, folders overlap, or there are too many
     */
    public static List<DiskSetting> parseAll(List<String> items) {
        if (items.size() > MAX_DISKS) {
            throw new IllegalArgumentException("there are " + items.size() + " disks, and the limit is " + MAX_DISKS);
        }
        List<DiskSetting> disks = new ArrayList<>();
        for (String item : items) {
            DiskSetting disk = parse(item);
            for (DiskSetting other : disks) {
                if (disk.folder.startsWith(other.folder) || other.folder.startsWith(disk.folder)) {
                    throw new IllegalArgumentException("the disks " + other.folder + " and " + disk.folder
                            + " overlap; give each a folder of its own");
                }
            }
            disks.add(disk);
        }
        return List.copyOf(disks);
    }
}
