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
package org.pinion.client;

import java.io.InputStream;
import java.util.List;
import org.pinion.json.model.records.ExportedRecord;
import org.pinion.json.model.records.ListedRecord;
import org.pinion.json.model.records.RecordTable;
import org.pinion.json.model.records.RecordsStatus;
import org.pinion.spi.flow.Cursor;

/** Reads and exports the cluster records. See {@link ClusterTopics} for threads and errors. */
public final class RecordCalls {
    private final DocumentCalls calls;

    RecordCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** Whether the contacted peer can write records. */
    public RecordsStatus status() {
        return calls.request("GET", "/records").one(RecordsStatus.class);
    }

    /** The tables that have records. */
    public List<RecordTable> tables() {
        return calls.request("GET", "/records/tables").list(RecordTable.class);
    }

    /** The records of a table. Fails with 404 if it has none. */
    public Cursor<ListedRecord> list(String table) {
        return calls.request("GET", "/records/tables/{table}", table).cursor(ListedRecord.class);
    }

    /** The records of a table whose keys begin with a prefix. */
    public Cursor<ListedRecord> list(String table, String prefix) {
        return calls.request("GET", "/records/tables/{table}", table)
                .with("prefix", prefix)
                .cursor(ListedRecord.class);
    }

    /** The records of all tables. */
    public Cursor<ExportedRecord> export() {
        return calls.request("GET", "/records/export").cursor(ExportedRecord.class);
    }

    /** The same as JSON lines, which {@code ClusterClient.restoreRecords} takes. The caller closes the stream. */
    public InputStream backup() {
        return calls.request("GET", "/records/export").bytes();
    }

    /** The lines of {@code ClusterClient.exportState} and then those of {@link #backup}, of one moment. The caller closes the stream. */
    public InputStream backupWithPins() {
        return calls.request("GET", "/state/backup").bytes();
    }
}
