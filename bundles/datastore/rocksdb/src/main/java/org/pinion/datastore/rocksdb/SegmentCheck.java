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
import org.pinion.datastore.rocksdb.SegmentRows.Member;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.flow.Cursor;

/**
 * Compares the catalogue with the files once, in the background. It finds missing and truncated segments, and adds the files
 * that the catalogue lacks. It changes no file. Steps run under the mover's lock.
 */
final class SegmentCheck {
    static final int SEGMENTS_PER_STEP = 1000;

    private final BlockFiles files;
    private final SegmentCatalog catalog;
    private final Iterator<Segment> segments;
    private final Iterator<BlockDisk> disks;

    SegmentCheck(BlockFiles files) {
        this.files = files;
        catalog = files.catalog();
        segments = catalog.all().iterator();
        disks = files.diskSet().all().iterator();
    }

    /** Returns false when everything is checked. After a failure the next step goes on behind it. */
    boolean step() throws IOException {
        if (disks.hasNext()) {
            addUnknownFiles(disks.next().id());
            return true;
        }
        for (int i = 0; i < SEGMENTS_PER_STEP && segments.hasNext(); i++) {
            check(segments.next().number());
        }
        return segments.hasNext();
    }

    private void check(long number) {
        Segment segment = catalog.get(number);
        long size = files.examine(number);
        if (segment == null || segment.isOpen() || size < 0 || size == segment.length()) {
            return;
        }
        Segment.State state = size > segment.length() ? Segment.State.UNINDEXED : segment.state();
        catalog.update(
                number,
                entry -> entry.withLength(size)
                        .withDurable(Math.min(size, entry.durable()))
                        .withState(state));
    }

    private void addUnknownFiles(long id) throws IOException {
        files.diskSet().probe(id);
        BlockDisk disk = files.diskSet().get(id);
        if (disk != null && disk.isReadable()) {
            disk.files().visitSegments(number -> {
                if (catalog.get(number) == null) {
                    add(number, disk);
                }
                return true;
            });
        }
    }

    private void add(long number, BlockDisk disk) {
        long length = disk.files().segment(number).toFile().length();
        long live = 0;
        catalog.lock();
        try (Cursor<Member> members =
                CorruptDataException.skipIn(SegmentRows.membersBehind(catalog.rows(), number, 0))) {
            for (Member member = members.next(); member != null; member = members.next()) {
                live += member.bytes();
                length = Math.max(length, member.end());
            }
            catalog.add(new Segment(number, disk.id(), length, length, live, Segment.State.UNINDEXED));
        } finally {
            catalog.unlock();
        }
        files.examine(number);
    }
}
