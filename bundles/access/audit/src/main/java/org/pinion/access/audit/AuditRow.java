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
package org.pinion.access.audit;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;

/**
 * An entry as it is stored.
 *
 * @param timeMillis when the request ended, by this peer's clock
 * @param status the HTTP status; 0 for a note on dropped entries
 * @param texts the values of {@link #FIELDS}
 */
record AuditRow(long timeMillis, int status, List<String> texts) {
    /** The names of the texts, in their stored order. New ones go to the end. */
    static final List<String> FIELDS =
            List.of("user", "role", "credential", "remote", "api", "action", "target", "message");

    static final String OK = "ok";
    static final String REFUSED = "refused";
    static final String FAILED = "failed";
    static final String DROPPED = "dropped";

    /** Bounds the texts of an entry, but leaves the slower cleaning to {@link #cleaned}. */
    static AuditRow of(long timeMillis, AuditEntry entry) {
        Caller caller = entry.caller();
        return new AuditRow(
                timeMillis,
                entry.status(),
                List.of(
                        AuditText.bounded(caller.user()),
                        caller.kind() == Caller.Kind.ANONYMOUS
                                ? ""
                                : caller.role().text(),
                        AuditText.bounded(caller.credential()),
                        AuditText.bounded(entry.remote()),
                        AuditText.bounded(entry.api()),
                        AuditText.bounded(entry.action()),
                        AuditText.bounded(entry.target()),
                        AuditText.bounded(entry.message())));
    }

    /** Stands for entries that could not be kept. */
    static AuditRow dropped(long timeMillis, AuditCategory category, long count) {
        String message = count + " entries of the category " + category.text()
                + " were dropped, because they came faster than they could be written";
        return new AuditRow(timeMillis, 0, List.of("", "", "", "", "", "EntriesDropped", "", message));
    }

    static String result(int status) {
        return status == 0 ? DROPPED : status < 400 ? OK : status < 500 ? REFUSED : FAILED;
    }

    AuditRow cleaned() {
        return new AuditRow(
                timeMillis, status, texts.stream().map(AuditText::clean).toList());
    }

    String text(String field) {
        return texts.get(FIELDS.indexOf(field));
    }

    /** {@code u64 time | u16 status | the texts in UTF-8, separated by line feeds}; only for a cleaned row. */
    byte[] encode() {
        byte[] joined = String.join("\n", texts).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Long.BYTES + Short.BYTES + joined.length)
                .putLong(timeMillis)
                .putShort((short) status)
                .put(joined)
                .array();
    }

    static AuditRow decode(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        long timeMillis = in.getLong();
        int status = in.getShort();
        String joined = new String(value, in.position(), in.remaining(), StandardCharsets.UTF_8);
        return new AuditRow(timeMillis, status, List.of(joined.split("\n", -1)));
    }

    /** The row as it is sent to the peer that searches. */
    AuditProtocol.Row document() {
        return new AuditProtocol.Row(
                timeMillis,
                status,
                text("user"),
                text("role"),
                text("credential"),
                text("remote"),
                text("api"),
                text("action"),
                text("target"),
                text("message"));
    }
}
