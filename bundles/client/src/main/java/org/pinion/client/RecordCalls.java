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

RecordCalls(DocumentCalls calls) { this.calls = calls; }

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
return calls.request("GET", "/records/tables/{table}", table).with("prefix", prefix).cursor(ListedRecord.class);
}

    /** The records of all tables. */
    public Cursor<ExportedRecord> export() {
return calls.request("GET", "/records/export").cursor(ExportedRecord.class);
}

    /** The same as JSON lines, which {@code ClusterClient.restoreRecords} takes. The caller closes the stream. */
    public InputStream backup() {
return calls.request("GET", "/records/export").bytes();
}
}
