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
package org.pinion.cluster.status;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pinion.common.SortedMerge;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinInfo;
import org.pinion.spi.flow.Cursor;

/** Sorts a stream of statuses by CID with bounded memory (external merge sort). */
final class StatusSorter {
    /** The most rows of one peer that are held in memory. */
    static final int MAX_IN_MEMORY = 20_000;

    private StatusSorter() {}

    /**
     * Sorts all rows in runs, which are spilled to temporary files if there is more than one.
     *
     * @param part the number of rows in a run
     */
    static Cursor<PinInfo> sorted(PeerId peer, Cursor<PinInfo> rows, int part) {
        List<Cursor<PinInfo>> parts = new ArrayList<>();
        try (rows) {
            List<PinInfo> some = new ArrayList<>();
            for (PinInfo row = rows.next(); row != null; row = rows.next()) {
                if (some.size() == part) {
                    parts.add(new StatusSpillFile(inOrder(some)));
                    some = new ArrayList<>();
                }
                some.add(row);
            }
            parts.add(Cursor.of(inOrder(some)));
            SortedMerge<PinInfo> all = new SortedMerge<>(Comparator.comparing(PinInfo::cid));
            parts.forEach(run -> all.add(() -> run));
            return all;
        } catch (IOException e) {
            parts.forEach(Cursor::close);
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "the statuses of " + peer + ", more than " + part + ", cannot be sorted in "
                            + System.getProperty("java.io.tmpdir") + ": " + e.getMessage(),
                    e);
        } catch (RuntimeException e) {
            parts.forEach(Cursor::close);
            throw e;
        }
    }

    private static List<PinInfo> inOrder(List<PinInfo> rows) {
        rows.sort(Comparator.comparing(PinInfo::cid));
        return rows;
    }
}
