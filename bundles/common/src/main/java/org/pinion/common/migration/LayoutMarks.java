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
package org.pinion.common.migration;

import static org.pinion.common.migration.Rewriter.key;

import java.util.Arrays;
import org.pinion.spi.datastore.Space;

/** Converts the rows that say in which layout the pin set, the node's index and the CRDT's data are. */
final class LayoutMarks {
    private static final int HEAD_BYTES = 4 * Long.BYTES;

    private LayoutMarks() {}

    static void convert(Rewriter rows) {
        dropIncompleteIndexes(rows);
        renameNodeIndexState(rows);
        allowSharedRows(rows);
    }

    /**
     * Indexes of version 2 lack the groups and the change log, and the pin set's head then has only the number of pins. Later releases
     * built the groups in the background. Without its version row, the pin set builds all indexes and begins a new epoch.
     */
    private static void dropIncompleteIndexes(Rewriter rows) {
        byte[] head = rows.get(Space.META, key("state/size"));
        boolean isShort = head != null && head.length < HEAD_BYTES;
        if (head != null && isShort) {
            rows.batch().put(Space.META, key("state/size"), Arrays.copyOf(head, HEAD_BYTES));
        }
        if (isShort
                || !Arrays.equals(rows.get(Space.META, key("state/indexes")), new byte[] {3})
                || rows.get(Space.META, key("state/grouped")) != null) {
            rows.batch()
                    .delete(Space.META, key("state/indexes"))
                    .delete(Space.META, key("state/grouped"))
                    .deleteRange(Space.INDEX, key("g"), key("m"));
        }
    }

    /** The index of 0.2.0 is a valid one without subtrees. */
    private static void renameNodeIndexState(Rewriter rows) {
        byte[] state = rows.get(Space.NODE, key("m"));
        if (state != null) {
            rows.batch().delete(Space.NODE, key("m")).put(Space.NODE, key("m\0"), state);
        }
    }

    /** Version 2 of the CRDT's data is version 3 without any shared row. */
    private static void allowSharedRows(Rewriter rows) {
        rows.batch().delete(Space.META, key("consensus/crdt/sharing"));
        if (Arrays.equals(rows.get(Space.META, key("consensus/crdt/version")), new byte[] {2})) {
            rows.batch().put(Space.META, key("consensus/crdt/version"), new byte[] {3});
        }
    }
}
