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
package org.pinion.state;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.pinion.common.migration.RecordUpgrades;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordText;
import org.pinion.spi.records.SavedRecord;

/** Cluster records as lines of JSON. */
@Component(name = "org.pinion.state.records.text", service = RecordText.class)
public final class JsonRecordText implements RecordText {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(2 * ClusterRecords.MAX_VALUE_BYTES)
                    .build())
            .build();

    /** For the service loader too. */
    @Activate
    public JsonRecordText() {}

    static String base64(ClusterRecord record) {
        return Base64.getEncoder().encodeToString(record.value());
    }

    @Override
    public String line(ClusterRecord record) {
        return line(new SavedRecord(record, ""));
    }

    @Override
    public String line(SavedRecord saved) {
        ClusterRecord record = saved.record();
        Map<String, @Nullable Object> fields =
                PlainJson.object("table", record.table(), "key", record.key(), "value", base64(record));
        if (!saved.logPosition().isEmpty()) {
            fields.put("log_position", saved.logPosition());
        }
        return PlainJson.text(fields, "") + "\n";
    }

    @Override
    public Cursor<ClusterRecord> read(InputStream text) throws IOException {
        return readSaved(text).map(SavedRecord::record);
    }

    @Override
    public Cursor<SavedRecord> readSaved(InputStream text) throws IOException {
        JsonParser json = FACTORY.createParser(JsonPinText.unpacked(text));
        return new Cursor<>() {
            @Override
            public @Nullable SavedRecord next() {
                try {
                    return json.nextToken() == null ? null : parse(json);
                } catch (IOException | IllegalArgumentException e) {
                    String reason = e instanceof JsonProcessingException syntax
                            ? syntax.getOriginalMessage()
                            : String.valueOf(e.getMessage());
                    throw new ClusterException(
                            ErrorCode.BAD_REQUEST,
                            "line " + json.currentLocation().getLineNr() + " is not a record: " + reason,
                            e);
                }
            }

            @Override
            public void close() {
                try {
                    json.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private static SavedRecord parse(JsonParser json) throws IOException {
        if (!(PlainJson.read(json) instanceof Map<?, ?> fields
                && fields.get("table") instanceof String table
                && fields.get("key") instanceof String key
                && fields.get("value") instanceof String value)) {
            throw new IllegalArgumentException("it must be an object with the strings table, key and value");
        }
        String position = fields.get("log_position") instanceof String text ? text : "";
        byte[] current = RecordUpgrades.upgrade(table, key, Base64.getDecoder().decode(value));
        return new SavedRecord(new ClusterRecord(table, key, current), position);
    }
}
