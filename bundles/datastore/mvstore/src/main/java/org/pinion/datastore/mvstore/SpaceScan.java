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
package org.pinion.datastore.mvstore;

import java.util.Arrays;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.RootReference;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.internal.KeySearch;

/** A snapshot of a range of a {@link SpaceMap}, merged with its overlay. The arrays of its rows may be the engine's own. */
final class SpaceScan {
    private final Range rows;
    private final @Nullable Range overlay;

    SpaceScan(SpaceMap map, byte[] from, byte @Nullable [] to) {
        rows = new Range(map.rows(), from, to);
        MVMap<byte[], byte[]> changes = map.overlay();
        overlay = changes == null ? null : new Range(changes, from, to);
    }

    /**
     * The next row, or null at the end.
     *
     * @throws MVStoreException for corrupt pages, behind which the next call continues
     */
    @Nullable
    Row next() {
        while (true) {
            Row row = rows.peek();
            Row change = overlay == null ? null : overlay.peek();
            if (overlay == null
                    || change == null
                    || (row != null && Arrays.compareUnsigned(row.key(), change.key()) < 0)) {
                rows.take();
                return row;
            }
            if (row != null && Arrays.equals(row.key(), change.key())) {
                rows.take();
            }
            overlay.take();
            byte[] value = SpaceMap.valueOf(change.value());
            if (value != null) {
                return new Row(change.key(), value);
            }
        }
    }

    private static final class Range {
        private final MVMap<byte[], byte[]> map;
        private final RootReference<byte[], byte[]> root;
        private final byte @Nullable [] to;
        /** Where the cursor starts, or the key that it returned last. */
        private byte[] position;

        private org.h2.mvstore.@Nullable Cursor<byte[], byte[]> cursor;
        private boolean returnedPosition;
        private @Nullable Row head;
        private boolean ended;

        Range(MVMap<byte[], byte[]> map, byte[] from, byte @Nullable [] to) {
            this.map = map;
            this.to = to;
            root = map.flushAndGetRoot();
            position = from;
        }

        @Nullable
        Row peek() {
            if (head == null && !ended) {
                try {
                    head = read();
                    ended = head == null;
                } catch (MVStoreException e) {
                    if (MvFailures.isCorruption(e) && !skipCorrupt()) {
                        return null;
                    }
                    throw e;
                }
            }
            return head;
        }

        void take() {
            head = null;
        }

        private @Nullable Row read() {
            if (cursor == null) {
                cursor = map.cursor(root, position, null, false);
            }
            if (!cursor.hasNext()) {
                return null;
            }
            position = cursor.next();
            returnedPosition = true;
            return isInRange(position) ? new Row(position, cursor.getValue()) : null;
        }

        /** Moves behind the corrupt pages; returns false if they begin behind the end of the range. */
        private boolean skipCorrupt() {
            byte[] start = returnedPosition ? KeySearch.successor(position) : position;
            byte[] firstCorrupt = isCorruptAt(start) ? start : KeySearch.firstBehind(start, this::isGap);
            byte[] behind = firstCorrupt == null ? null : KeySearch.firstBehind(firstCorrupt, this::isCorruptAt);
            cursor = null;
            returnedPosition = false;
            position = behind == null ? position : behind;
            ended = behind == null || !isInRange(behind);
            return firstCorrupt == null || isInRange(firstCorrupt);
        }

        /** Whether a key lies between the last row of a readable page and a corrupt page. */
        private boolean isGap(byte[] key) {
            if (isCorruptAt(key)) {
                return false;
            }
            try {
                var unused = map.cursor(root, key, null, false).hasNext();
                return false;
            } catch (MVStoreException e) {
                return true;
            }
        }

        private boolean isCorruptAt(byte[] key) {
            try {
                map.get(root.root, key);
                return false;
            } catch (MVStoreException e) {
                return true;
            }
        }

        private boolean isInRange(byte[] key) {
            return to == null || Arrays.compareUnsigned(key, to) < 0;
        }
    }
}
