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

import java.nio.charset.StandardCharsets;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.owner.OwnerMarks;

/** Deletes the rows that 0.4.0 or an earlier release wrote, and that nothing reads any more. */
final class UnusedRows {
    private static final String METADATA_INDEX = "m";

    private UnusedRows() {}

    static void delete(Rewriter rows) {
        rows.batch()
                .deleteAll(Space.META, "consensus/raft/records-capable")
                .deleteAll(Space.META, "consensus/raft/commit-pins")
                .delete(Space.META, Rewriter.key("consensus/raft/records"))
                .deleteAll(Space.META, "requests/e")
                .deleteAll(Space.META, "requests/r")
                .deleteAll(Space.META, "requests/lreview");
    }

    /** The index of the owners' marks, and the counts of all users' trash. A count begins again when it is asked for. */
    static void deleteIndexes(Rewriter rows) {
        // Without its place the ledger scans the objects' ends, and indexes discarded parts by their users, from which
        // it counts.
        rows.batch().deleteAll(Space.META, "ledger/trash/").delete(Space.META, Rewriter.key("claims/object/place"));
        rows.forEach(Space.INDEX, METADATA_INDEX + "pinion.", row -> {
            String key = new String(row.key(), StandardCharsets.ISO_8859_1);
            if (OwnerMarks.isMark(key.substring(METADATA_INDEX.length(), key.indexOf("\0\0")))) {
                rows.batch().delete(Space.INDEX, row.key());
            }
        });
    }
}
