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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pinion.common.BoundedMap;

/**
 * Reads the blocks that follow a series of reads in one call, because each call to a data disk changes threads twice. It guesses that they
 * have the same size, as the chunks of a file do. Thread-safe.
 */
final class ReadAhead {
    private static final int CALL_BYTES = 2 << 20;
    private static final int CALL_BLOCKS = 16;
    private static final long MAX_BYTES = 8L << 20;
    private static final int MAX_BLOCKS = 1024;
    private static final int MAX_READERS = 256;

    private final Map<Position, byte[]> blocks = new HashMap<>();
    /** Where recent reads would continue. */
    private final Set<Position> expected = BoundedMap.newSet(MAX_READERS);

    private long bytes;

    private record Position(long segment, long offset) {
        static Position of(Place place, int blocksLater) {
            return new Position(place.segment(), place.offset() + (long) blocksLater * place.occupiedBytes());
        }
    }

    /** Returns the bytes at a place in a segment that is durable up to {@code end}; fails as {@link DiskIo#read} does. */
    byte[] read(BlockDisk disk, Place place, long end) throws IOException {
        int count = 1;
        synchronized (this) {
            boolean continues = expected.remove(Position.of(place, 0));
            expected.add(Position.of(place, 1));
            byte[] ready = blocks.remove(Position.of(place, 0));
            bytes -= ready == null ? 0 : ready.length;
            if (ready != null && ready.length == place.length()) {
                return ready;
            }
            if (continues && ready == null && !isFull()) {
                count += (int) Math.min(
                        CALL_BLOCKS,
                        Math.max(0, Math.min(CALL_BYTES, end - place.end())) / Math.max(1, place.occupiedBytes()));
            }
        }

        List<byte[]> read = disk.io()
                .read(
                        disk.files().segment(place.segment()),
                        place.offset(),
                        place.length(),
                        place.occupiedBytes(),
                        count);
        keep(place, read);
        return read.get(0);
    }

    private synchronized void keep(Place first, List<byte[]> read) {
        for (int i = 1; i < read.size() && !isFull(); i++) {
            if (blocks.putIfAbsent(Position.of(first, i), read.get(i)) == null) {
                bytes += first.length();
            }
        }
    }

    private boolean isFull() {
        return bytes >= MAX_BYTES || blocks.size() >= MAX_BLOCKS;
    }

    /** Drops what nobody has asked for, which would take the room of others and hide later damage from a scrub. */
    synchronized void clear() {
        blocks.clear();
        bytes = 0;
    }
}
