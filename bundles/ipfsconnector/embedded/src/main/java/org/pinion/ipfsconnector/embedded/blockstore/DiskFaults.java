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
package org.pinion.ipfsconnector.embedded.blockstore;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.datastore.internal.StoreDisks.Disk;
import org.pinion.spi.datastore.internal.StoreDisks.State;

/**
 * The blocks that the datastore has lost with a disk or a file. The node asks for them instead of recording them, so they count as
 * damaged at once, and as intact as soon as the disk is back. Thread-safe.
 */
public final class DiskFaults {
    private final @Nullable StoreDisks disks;
    private final Runnable onChange;
    private final AtomicLong noticed = new AtomicLong();

    /** {@code onChange} runs when any call first sees a new revision; the peer's health check is one such caller. */
    DiskFaults(Datastore datastore, Runnable onChange) {
        disks = datastore instanceof StoreDisks some ? some : null;
        this.onChange = onChange;
    }

    /** Grows whenever a disk or a file fails or returns; 0 if none has. Never blocks. */
    public long revision() {
        long now = disks == null ? 0 : disks.faultRevision();
        if (now > noticed.get() && noticed.getAndAccumulate(now, Math::max) < now) {
            onChange.run();
        }
        return now;
    }

    /** Whether a disk is failed now. */
    public boolean hasFailedDisk() {
        return disks != null && revision() > 0 && disks.disks().stream().anyMatch(disk -> disk.state() == State.FAILED);
    }

    /** Whether any block is on a failed disk or in a missing file. */
    public boolean hasLostAny() {
        return disks != null
                && revision() > 0
                && !disks.unavailableBlocks().take(1).isEmpty();
    }

    /** Whether a block is on a failed disk or in a missing file. */
    public boolean hasLost(Multihash hash) {
        return disks != null && revision() > 0 && disks.isUnavailable(hash.bytes());
    }

    void forEachLost(Consumer<Multihash> action) {
        if (disks != null && revision() > 0) {
            disks.unavailableBlocks().forEach(key -> action.accept(Multihash.ofBytes(key)));
        }
    }

    /** What the active disks hold, while they have to take over the blocks of another; otherwise the maximum. */
    long remainingCapacityBytes() {
        List<Disk> all = disks == null ? List.of() : disks.disks();
        if (all.stream().noneMatch(disk -> disk.state() == State.FAILED || disk.state() == State.DRAINING)) {
            return Long.MAX_VALUE;
        }
        return all.stream()
                .filter(disk -> disk.state() == State.ACTIVE)
                .mapToLong(disk -> disk.usedBytes() + disk.freeBytes())
                .sum();
    }
}
