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
package org.pinion.ipfsconnector.embedded.disks;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.DiskConfig;
import org.pinion.spi.datastore.internal.DiskSetting;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.datastore.internal.StoreDisks.Disk;
import org.pinion.spi.datastore.internal.StoreDisks.State;
import org.pinion.toolkit.text.ReportTexts;

/** Checks an operator's change against the states of the disks, and applies it to the setting. Each method returns its report. */
final class DiskChanges {
    private final StoreDisks store;
    private final DiskConfig config;

    DiskChanges(StoreDisks store, DiskConfig config) {
        this.store = store;
        this.config = config;
    }

    String add(String path, String capacity) {
        Path folder = folder(path);
        String item = capacity.isEmpty() ? folder.toString() : folder + "=" + capacity;
        if (DiskSetting.parse(item).drain()) {
            throw refused("the capacity \"" + capacity + "\" must be a size such as 4TB");
        }
        set(folder, item);
        if (store.isOverflow(folder)) {
            // The capacity records that the operator has chosen the index disk for content.
            set(folder, folder + "=" + find(folder).capacityBytes());
        }
        Disk disk = find(folder);
        return disk.state() == State.FAILED
                ? folder + " is still failed: " + disk.failure()
                        + "\nTo replace it with an empty disk, run \"disks rm\" first."
                : folder + " takes blocks, and has " + ReportTexts.size(disk.freeBytes()) + " free." + overflowNote();
    }

    private String overflowNote() {
        return store.disks().stream()
                .map(Disk::folder)
                .filter(store::isOverflow)
                .map(own ->
                        "\nThe index disk keeps only the blocks for which no data disk has room. To use it for content too, run \"disks add "
                                + own + "\".")
                .collect(Collectors.joining());
    }

    String drain(String path) {
        Disk disk = find(folder(path));
        long needed = 0;
        long free = 0;
        boolean hasOther = false;
        for (Disk other : store.disks()) {
            if (other.folder().equals(disk.folder()) || other.state() == State.DRAINING) {
                needed += other.usedBytes();
            } else if (other.state() == State.ACTIVE) {
                free += other.freeBytes();
                hasOther = true;
            }
        }
        if (!hasOther) {
            throw refused("no other disk could take the blocks of " + disk.folder()
                    + "; add one first, which may be the datastore's own folder");
        }
        if (needed > free) {
            throw refused(
                    "draining " + disk.folder() + " needs " + ReportTexts.size(needed) + ", and the other disks have "
                            + ReportTexts.size(free) + " free; add a disk, or unpin content and run \"ipfs gc\"");
        }
        set(disk.folder(), disk.folder() + "=" + DiskSetting.DRAIN);
        return disk.folder() + " is being drained" + (disk.state() == State.FAILED ? " as far as it can be read" : "")
                + ". When \"disks ls\" shows it as drained, run \"disks rm\".";
    }

    String remove(String path, boolean force) {
        Disk disk = find(folder(path));
        Path folder = disk.folder();
        if (disk.state() == State.ACTIVE || disk.state() == State.DRAINING) {
            throw refused(folder + " is in use, with " + ReportTexts.size(disk.usedBytes())
                    + "; run \"disks drain\" and wait until \"disks ls\" shows it as drained");
        }
        if (disk.state() == State.FAILED && disk.usedBytes() > 0 && !force) {
            throw refused(
                    folder + " has failed, and has " + ReportTexts.size(disk.usedBytes())
                            + " of blocks that are on no other disk of this peer; mount it again, or wait for the repair and run \"ipfs gc\". --force gives them up");
        }
        config.change(items -> without(folder, items));
        if (store.disks().stream().anyMatch(left -> left.folder().equals(folder) && left.state() == State.FAILED)) {
            try {
                store.forget(folder);
            } catch (ClusterException kept) {
                if (kept.code() != ErrorCode.BAD_REQUEST) {
                    throw kept;
                }
                set(folder, folder + "=" + DiskSetting.DRAIN);
                return folder
                        + " can still be read, so it is drained first. When \"disks ls\" shows it as drained, run \"disks rm\" again.";
            }
        }
        return folder + " is removed.";
    }

    private void set(Path folder, String item) {
        config.change(items -> {
            List<String> changed = without(folder, items);
            if (items.isEmpty()) {
                // Adding a disk must add space, so the datastore's own folder is listed as the overflow.
                store.disks().stream()
                        .filter(own ->
                                own.state() == State.ACTIVE && !own.folder().startsWith(folder))
                        .forEach(own -> changed.add(own.folder().toString()));
            }
            changed.add(item);
            return changed;
        });
    }

    private static List<String> without(Path folder, List<String> items) {
        return items.stream()
                .filter(item -> !DiskSetting.parse(item).folder().equals(folder))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private Disk find(Path folder) {
        return store.disks().stream()
                .filter(disk -> disk.folder().equals(folder))
                .findFirst()
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND, folder + " is no disk of this peer; \"disks ls\" lists them"));
    }

    private static Path folder(String path) {
        if (path.contains("=")) {
            throw refused("the folder of a disk must not contain \"=\"; give a capacity with --capacity");
        }
        return DiskSetting.parse(path).folder();
    }

    private static ClusterException refused(String reason) {
        return new ClusterException(ErrorCode.BAD_REQUEST, reason);
    }
}
