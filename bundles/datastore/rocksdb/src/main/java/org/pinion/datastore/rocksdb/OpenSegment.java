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

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The file of a segment that is being appended to. It uses no channel, which an interrupted caller would close, and holds a
 * descriptor only while it has unsynced bytes, so that an idle disk can be unmounted. One thread at a time.
 */
final class OpenSegment {
    /** The disk starts on this much while the next bytes are appended. */
    private static final long FLUSH_BYTES = 16L << 20;
    /** Bounds what a sync has to wait for. */
    private static final long MAX_UNFLUSHED_BYTES = 80L << 20;

    private final long number;
    private final BlockDisk disk;
    private final Path path;
    private final long maxBytes;
    private final Executor flusher;
    private final AtomicBoolean flushing = new AtomicBoolean();
    private volatile @Nullable RandomAccessFile file;
    private volatile long length;
    private volatile long flushed;
    private volatile @Nullable IOException lost;

    /** The file exists and is empty. Nothing depends on whether {@code flusher} runs its tasks. */
    OpenSegment(long number, BlockDisk disk, Executor flusher) {
        this.number = number;
        this.disk = disk;
        this.flusher = flusher;
        path = disk.files().segment(number);
        maxBytes = disk.segmentBytes();
    }

    long number() {
        return number;
    }

    long disk() {
        return disk.id();
    }

    long length() {
        return length;
    }

    boolean takesMore() {
        return length < maxBytes && lost == null && (file != null || isInPlace());
    }

    /** Whether the path still leads to all bytes. An fsync also succeeds for a deleted file or a detached mount. */
    boolean isInPlace() {
        return Files.exists(path) && path.toFile().length() >= length;
    }

    Place append(byte[] block, int checksum) throws IOException {
        RandomAccessFile out = file;
        if (out == null) {
            out = new RandomAccessFile(path.toFile(), "rw");
            file = out;
        }
        // A write that failed may have left a part.
        out.seek(length);
        out.write(block.length == 0 ? new byte[1] : block);
        Place place = Place.inSegment(number, block.length == 0 ? length + 1 : length, block.length, checksum);
        length = place.end();
        if (length - flushed >= MAX_UNFLUSHED_BYTES) {
            flushIfBehind(MAX_UNFLUSHED_BYTES);
        } else if (length - flushed >= FLUSH_BYTES && flushing.compareAndSet(false, true)) {
            flushInBackground();
        }
        return place;
    }

    private void flushInBackground() {
        try {
            flusher.execute(() -> {
                flushIfBehind(1);
                flushing.set(false);
            });
        } catch (RejectedExecutionException busy) {
            flushing.set(false);
        }
    }

    private synchronized void flushIfBehind(long bytes) {
        RandomAccessFile out = file;
        long written = length;
        if (out != null && written - flushed >= bytes) {
            try {
                out.getFD().sync();
                flushed = written;
            } catch (IOException e) {
                lost = e;
            }
        }
    }

    /** Makes all bytes durable and releases the descriptor. A failure stays, because the system reports lost pages only once. */
    synchronized void sync() throws IOException {
        try (RandomAccessFile out = file) {
            if (out != null) {
                flushIfBehind(1);
                file = null;
            }
        }
        IOException failure = lost;
        if (failure != null) {
            throw new IOException(path + " did not reach the disk: " + failure.getMessage(), failure);
        }
    }
}
