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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.FileLayer.Access;
import org.pinion.datastore.rocksdb.SegmentFormat.Description;
import org.pinion.datastore.rocksdb.SegmentFormat.Header;
import org.pinion.datastore.rocksdb.SegmentWriter.Content;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * The file of a segment that is being appended to. It holds a descriptor only while it has unsynced bytes, so that an idle disk can be
 * unmounted. One thread at a time.
 */
final class OpenSegment {
    /** The disk starts on this much while the next bytes are appended. */
    private static final long FLUSH_BYTES = 16L << 20;
    /** Bounds what a sync has to wait for. */
    private static final long MAX_UNFLUSHED_BYTES = 80L << 20;

    /** Long enough that a spinning disk spends more time on a stripe than on seeking it. */
    private static final long MAX_STRIPE_BYTES = 4L << 20;

    private static final int MIN_STRIPES = 4;

    private final Segment entry;
    private final DiskIo io;
    private final Path path;
    private final long maxBytes;
    private final Executor flusher;
    private final AtomicBoolean flushing = new AtomicBoolean();
    private volatile @Nullable RandomAccessFile file;
    private volatile long length;
    private volatile long flushed;
    private volatile long requested;
    private volatile @Nullable IOException lost;

    /** Nothing depends on whether {@code flusher} runs its tasks. */
    OpenSegment(Segment entry, BlockDisk disk, Executor flusher) {
        this.entry = entry;
        this.flusher = flusher;
        io = disk.io();
        path = disk.files().segment(entry.number());
        maxBytes = disk.segmentBytes();
    }

    long number() {
        return entry.number();
    }

    long disk() {
        return entry.disk();
    }

    /** 0 until the file is created. */
    long length() {
        return length;
    }

    /** How much to append before another disk may have its turn. */
    long stripeBytes() {
        return Math.min(MAX_STRIPE_BYTES, maxBytes / MIN_STRIPES);
    }

    /** The bytes that the disk has yet to write back; 0 while it is idle. */
    long backlog() {
        return flushing.get() ? length - flushed : 0;
    }

    void create() throws IOException {
        io.create(number(), new Header(entry.generation(), SegmentFormat.HEADER_BYTES));
        length = SegmentFormat.HEADER_BYTES;
    }

    boolean takesMore() throws OverloadException {
        return length > 0 && length < maxBytes && lost == null && (file != null || isInPlace());
    }

    /** Whether the path still leads to all bytes. An fsync also succeeds for a deleted file or a detached mount. */
    boolean isInPlace() throws OverloadException {
        try {
            Header header = io.header(number());
            return header != null && header.generation() == entry.generation() && io.size(number()) >= length;
        } catch (OverloadException e) {
            throw e;
        } catch (IOException e) {
            return false;
        }
    }

    List<Place> append(List<Content> blocks) throws IOException {
        List<Place> places = new ArrayList<>();
        List<byte[]> parts = new ArrayList<>();
        long end = length;
        for (Content block : blocks) {
            Description description = new Description(block.key(), block.bytes().length, block.checksum());
            Collections.addAll(parts, description.encode(end), block.bytes());
            places.add(description.placeAt(number(), end));
            end += block.storedBytes();
        }
        write(length, parts);
        length = end;

        if (length - flushed >= MAX_UNFLUSHED_BYTES) {
            flushIfBehind(MAX_UNFLUSHED_BYTES);
        } else if (length - flushed >= FLUSH_BYTES && !flushing.get()) {
            flushInBackground();
        }
        return places;
    }

    private void write(long offset, List<byte[]> parts) throws IOException {
        RandomAccessFile open = file;
        RandomAccessFile out =
                open != null ? open : io.call(Access.WRITE, path, () -> new RandomAccessFile(path.toFile(), "rw"));
        file = out;
        io.run(Access.WRITE, path, () -> {
            out.seek(offset);
            for (byte[] part : parts) {
                out.write(part);
            }
        });
    }

    /** Has the disk write back what was appended. */
    void flushInBackground() {
        requested = length;
        try {
            if (flushing.compareAndSet(false, true)) {
                flusher.execute(this::flushRequested);
            }
        } catch (RejectedExecutionException busy) {
            flushing.set(false);
        }
    }

    /** Also serves the requests that arrive meanwhile, because the writer may not return to this disk for a while. */
    private void flushRequested() {
        try {
            do {
                flushIfBehind(1);
            } while (flushed < requested && file != null && lost == null);
        } finally {
            flushing.set(false);
        }
    }

    private synchronized void flushIfBehind(long bytes) {
        RandomAccessFile out = file;
        long written = length;
        if (out != null && written - flushed >= bytes) {
            try {
                io.run(Access.SYNC, path, () -> DurableFiles.sync(out, path));
                flushed = written;
            } catch (IOException e) {
                lost = e;
            }
        }
    }

    /** Does the work of {@link #sync} for several segments at once. Their next {@code sync} only reports the result. */
    static void commitAll(List<OpenSegment> segments) {
        List<Runnable> commits = new ArrayList<>();
        List<CompletableFuture<Boolean>> ends = new ArrayList<>();
        for (OpenSegment segment : segments) {
            AtomicBoolean begun = new AtomicBoolean();
            CompletableFuture<Boolean> end = new CompletableFuture<>();
            // It runs once, so that a task which the flusher begins late cannot meet the next append.
            Runnable commit = () -> {
                if (begun.compareAndSet(false, true)) {
                    try {
                        segment.commit();
                    } catch (RuntimeException e) {
                        segment.lost = new IOException(e.getMessage(), e);
                    } finally {
                        end.complete(true);
                    }
                }
            };
            commits.add(commit);
            ends.add(end);
            try {
                segment.flusher.execute(commit);
            } catch (RejectedExecutionException busy) {
                commit.run();
            }
        }
        commits.forEach(Runnable::run);
        ends.forEach(CompletableFuture::join);
    }

    /** Commits all bytes durably and releases the descriptor. A failure stays, because the system reports lost pages only once. */
    synchronized void sync() throws IOException {
        commit();
        IOException failure = lost;
        if (failure != null) {
            throw new IOException(path + " did not reach the disk: " + failure.getMessage(), failure);
        }
    }

    private synchronized void commit() {
        try {
            if (file != null && lost == null) {
                write(0, List.of(new Header(entry.generation(), length).encode()));
                flushIfBehind(0);
            }
        } catch (IOException e) {
            lost = e;
        }
        release();
    }

    /** Releases the descriptor without an fsync. */
    synchronized void release() {
        RandomAccessFile out = file;
        file = null;
        try {
            if (out != null) {
                io.release(out);
            }
        } catch (IOException e) {
            lost = e;
        }
    }
}
