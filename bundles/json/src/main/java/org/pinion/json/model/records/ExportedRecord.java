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

import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.SavedRecord;

/** A line of {@code GET /records/export}, with the value in base64. Under CRDT the first line of each table has {@code logPosition}. */
public record ExportedRecord(
        String table,
        String key,
        @DocumentField(format = "byte") String value,
        @DocumentField(optional = true) @Nullable String logPosition)
        implements Document {
    /** The line of a saved record. */
    public static ExportedRecord of(SavedRecord saved) {
        ClusterRecord record = saved.record();
        return new ExportedRecord(
                record.table(),
                record.key(),
                Base64.getEncoder().encodeToString(record.value()),
                saved.logPosition().isEmpty() ? null : saved.logPosition());
    }
}
