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
package org.pinion.itests.bench;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What {@link CompareBench} can measure, in the order of the run. The longest rounds come first, so that short ones fill the rest. */
enum CompareRow {
    RAFT(80),
    LARGE(125),
    DOWNLOAD(12),
    FILES(38),
    REQUESTS(25),
    EMBEDDED(65),
    START(45),
    FIRST(55),
    WARM(95),
    ADD(30);

    private final int weight;

    CompareRow(int weight) {
        this.weight = weight;
    }

    /** The row's part of the time, relative to the others. It includes starting the peers. */
    int weight() {
        return weight;
    }

    /** The rows with these names, or all if there are no names. */
    static Set<CompareRow> named(List<String> names) {
        Set<CompareRow> rows = EnumSet.allOf(CompareRow.class);
        if (!rows.stream().map(CompareRow::toString).toList().containsAll(names)) {
            throw new IllegalArgumentException("the rows are " + names + "; choose among " + rows);
        }
        rows.removeIf(row -> !names.isEmpty() && !names.contains(row.toString()));
        return rows;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
