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
package org.pinion.spi.records;

import java.io.IOException;
import java.io.InputStream;
import org.pinion.spi.flow.Cursor;

/**
 * Cluster records as exports and backups hold them: one JSON object a line, with {@code table}, {@code key} and the
 * {@code value} in base64. A service, and found by {@code ServiceLoader}. Any thread; blocks on its streams.
 */
public interface RecordText {
    /** Appended to the name of a file with exported pins, it names the file with the records. */
    String FILE_SUFFIX = ".records";

    /** One record, with the line's end. */
    String line(ClusterRecord record);

    /**
     * Reads records, which may be compressed with gzip. Closing the cursor closes the stream. Reading fails with
     * {@code BAD_REQUEST} and the number of the first invalid line.
     */
    Cursor<ClusterRecord> read(InputStream text) throws IOException;

    /** As {@link #line(ClusterRecord)}, with the field {@code log_position} unless that is empty. */
    default String line(SavedRecord saved) {
        return line(saved.record());
    }

    /** As {@link #read}, with the positions. */
    default Cursor<SavedRecord> readSaved(InputStream text) throws IOException {
        return read(text).map(record -> new SavedRecord(record, ""));
    }
}
