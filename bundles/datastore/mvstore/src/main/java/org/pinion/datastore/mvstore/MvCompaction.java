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

import org.pinion.spi.datastore.FreeSpace;

/** The steps that compact the file of one opening. The caller excludes all other uses meanwhile. */
final class MvCompaction {
    private static final int TIDY_FILL_PERCENT = 60;
    private static final int TIDY_BYTES = 8 << 20;
    private static final int COMPACTED_FILL_PERCENT = 95;
    private static final long MOST_MOVED_BYTES = 32L << 20;

    private MvCompaction() {}

    /** Writes the emptiest parts of the file together, if the disk has room; returns whether it had. */
    static boolean tidy(MvEngine engine, FreeSpace freeSpace) {
        if (freeSpace.available() <= TIDY_BYTES) {
            return false;
        }
        engine.store().compact(TIDY_FILL_PERCENT, TIDY_BYTES);
        return true;
    }

    /** Returns whether there was something to do. */
    static boolean rewriteEmptiest(MvEngine engine, FreeSpace freeSpace) {
        int bytes = (int) Math.min(TIDY_BYTES, freeSpace.look().free() / 2);
        return bytes > 0 && engine.store().compact(COMPACTED_FILL_PERCENT, bytes);
    }

    /** Moves the last parts into gaps before them; returns whether that made the file shorter. */
    static boolean closeGaps(MvEngine engine, FreeSpace freeSpace) {
        SteadyFile file = engine.file();
        long before = file.size();
        file.dropUnusedChunks();
        // on its way a part may be at the end of the file for a while
        file.compactMoveChunks(
                COMPACTED_FILL_PERCENT,
                Math.min(MOST_MOVED_BYTES, freeSpace.look().free() / 2),
                engine.store());
        return file.size() < before;
    }
}
