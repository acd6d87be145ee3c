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

import org.pinion.spi.datastore.Space;

/** Deletes the rows that 0.4.0 or an earlier release wrote, and that nothing reads any more. */
final class UnusedRows {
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
}
