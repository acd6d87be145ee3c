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
package org.pinion.toolkit.claim;

import java.util.List;
import org.pinion.spi.records.ClusterRecord;

/**
 * Rows in which an earlier release has kept the claims of a kind. They can come from the datastore, from Raft's log and snapshots, from a
 * returning peer or from a backup, and are converted whenever they appear.
 *
 * @param name the table
 * @param prefix what the keys of those rows begin with
 */
public record FormerTable(String name, String prefix, Converter converter) {
    /** Converts one row. */
    @FunctionalInterface
    public interface Converter {
        /**
         * Returns the live or ended claims that a row stands for. One that this peer has already is left alone, unless the result has an
         * end and {@code replaces} that. An exception marks the row as unreadable.
         *
         * @param converted the claims that have been converted so far
         */
        List<Converted> convert(ClusterRecord row, ClaimReader converted);
    }

    /**
     * A claim of an earlier release.
     *
     * @param replaces whether it completes an end that another row has brought
     */
    public record Converted(ClaimRow row, boolean replaces) {
        /** The result for a row that has one whole claim. */
        public static List<Converted> of(ClaimRow row) {
            return List.of(new Converted(row, false));
        }
    }
}
