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
import java.util.Iterator;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.SegmentRows.Member;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the catalogue with the files once. It finds missing and truncated segments, and recovers the blocks that the index does not
 * know. It changes no byte of a file. Steps run under the mover's lock.
 */
final class SegmentCheck {
    static final int SEGMENTS_PER_STEP = 256;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");

    private final BlockFiles files;
    private final SegmentCatalog catalog;
    private final StampedLock leavingRows;
    private final Iterator<BlockDisk> disks;
    private @Nullable SegmentRecovery recovery;
    private long position;
    private long recoveredBytes;

    SegmentCheck(BlockFiles files, StampedLock leavingRows) {
        this.files = files;
        this.leavingRows = leavingRows;
        catalog = files.catalog();
        disks = files.diskSet().all().iterator();
    }

    /** How many bytes that the index did not know have been read so far. */
    long recoveredBytes() {
        return recoveredBytes;
    }

    /** Returns false when everything is checked. After a failure the next step goes on behind it. */
    boolean step() throws IOException {
        if (disks.hasNext()) {
            addUnknownFiles(disks.next().id());
            return true;
        }

        SegmentRecovery running = recovery;
        if (running != null) {
            recovery = null;
            recoveredBytes += running.step();
            recovery = running.isDone() ? null : running;
            return true;
        }

        for (int i = 0; i < SEGMENTS_PER_STEP && recovery == null; i++) {
            Segment segment = catalog.after(position);
            if (segment == null) {
                finish();
                return false;
            }
            position = segment.number();
            check(segment);
        }
        return true;
    }

    private void finish() {
        if (recoveredBytes > 0) {
            LOG.warn("indexed {} bytes of segments that the index did not know", recoveredBytes);
            files.damagedSegments().forEach(files::examine);
            files.blocksReturned();
        }
    }

    private void check(Segment segment) throws IOException {
        long number = segment.number();
        long size = files.examine(number);
        BlockDisk disk = files.diskSet().get(segment.disk());
        if (segment.isOpen() || disk == null || !disk.isReadable()) {
            return;
        }

        SegmentFile file = SegmentFile.read(segment, disk);
        if (file.isForeign()) {
            renumber(number, disk);
            files.examine(number);
            return;
        }

        if (size >= 0 && size != segment.length()) {
            catalog.update(number, entry -> entry.resized(size));
        }
        if (!file.isIndexed()) {
            recovery = new SegmentRecovery(files, leavingRows, disk, file);
        }
    }

    private void addUnknownFiles(long id) throws IOException {
        files.diskSet().probe(id);
        BlockDisk disk = files.diskSet().get(id);
        if (disk == null || !disk.isReadable()) {
            return;
        }

        IOException failure = null;
        for (long number : disk.io().segments()) {
            Segment entry = catalog.get(number);
            try {
                if (entry == null) {
                    add(number, disk);
                } else if (entry.disk() != id && disk.io().header(number) != null) {
                    renumber(number, disk);
                }
            } catch (IOException e) {
                // One unreadable file must not hide the others.
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Gives a file a number of its own, because the entry of its number is that of another file. */
    private void renumber(long number, BlockDisk disk) throws IOException {
        long unused = files.unusedNumber();
        files.diskSet().requireWritable(disk.id()).io().rename(number, unused);
        LOG.warn(
                "{} is from another generation of the index, and is now {}",
                disk.files().segment(number),
                disk.files().segment(unused));
        add(unused, disk);
    }

    private void add(long number, BlockDisk disk) throws IOException {
        SegmentFormat.Header header = disk.io().header(number);
        long length = disk.io().size(number);
        long durable = 0;
        long live = 0;
        catalog.lock();
        try (Cursor<Member> members =
                CorruptDataException.skipIn(SegmentRows.membersBehind(catalog.rows(), number, 0))) {
            for (Member member = members.next(); member != null; member = members.next()) {
                live += member.bytes();
                durable = member.end();
            }
            catalog.add(Segment.empty(number, disk.id(), header == null ? 0 : header.generation(), Segment.State.SEALED)
                    .withLength(Math.max(length, durable))
                    .withDurable(durable)
                    .withLive(live));
        } finally {
            catalog.unlock();
        }
    }
}
