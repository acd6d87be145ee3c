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
package org.pinion.json.model.records;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The response of {@code POST /records/import}: what became of the saved records. */
public record ImportedRecords(
        long added,
        long changed,
        long unchanged,

        @DocumentField("Passing state, and records that yield to a current one")
        long leftOut,

        List<ImportedTable> tables,

        @DocumentField(value = "Says which sealed values stay unusable; absent if none does", optional = true) @Nullable
        String warning,

        @DocumentField(
                value = "The label and the reason of each key that has not returned; absent if all have",
                optional = true)
        @Nullable
        List<String> notRestored)
        implements Document {
    /** A result without a warning. */
    public ImportedRecords(long added, long changed, long unchanged, long leftOut, List<ImportedTable> tables) {
        this(added, changed, unchanged, leftOut, tables, null, null);
    }

    /** This result with what has not returned. */
    public ImportedRecords withNotRestored(List<String> lines) {
        return new ImportedRecords(added, changed, unchanged, leftOut, tables, warning, lines.isEmpty() ? null : lines);
    }

    /** This result with a warning; the empty text stands for none. */
    public ImportedRecords withWarning(String text) {
        return new ImportedRecords(
                added, changed, unchanged, leftOut, tables, text.isEmpty() ? null : text, notRestored);
    }

    /** The counts of one table. */
    public record ImportedTable(String table, long added, long changed, long unchanged, long leftOut) {}

    /** An indented line for each table, for people. */
    public List<String> tableLines() {
        return tables.stream()
                .map(one -> "  " + one.table + ": added: " + one.added + ", changed: " + one.changed + ", unchanged: "
                        + one.unchanged + ", left out: " + one.leftOut)
                .toList();
    }
}
