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
package org.pinion.consensus.raft.log;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.pinion.consensus.common.RecordChange;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.records.RecordCommit;

/**
 * What one log entry changes. Version 1 has only {@linkplain PinCommand pins}, and version 2 only {@linkplain RecordCommand records}. Version 4
 * is one commit with both.
 *
 * <pre>
 * | version 4 | varint n | n changes of pins | {@link RecordChange} | ...
 * </pre>
 *
 * @param pins the changes of pins; their CIDs are distinct if there are records too
 * @param records the changes of records
 */
public record EntryChanges(List<PinCommand> pins, List<RecordChange> records) {
    private static final int MIXED_VERSION = 4;

    /** Encodes the entry in the lowest version that can hold it. */
    public byte[] encode() {
        RecordCommand rows = new RecordCommand(records, true, false);
        if (pins.isEmpty() || records.isEmpty()) {
            return pins.isEmpty() ? LogCommand.encode(List.of(rows)) : LogCommand.encode(pins);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(MIXED_VERSION);
        out.writeBytes(Varint.encode(pins.size()));
        pins.forEach(pin -> pin.writeTo(out));
        rows.writeTo(out);
        return out.toByteArray();
    }

    /** Decodes an entry; throws {@link IllegalArgumentException} if it is malformed or has a newer version. */
    public static EntryChanges decode(ByteBuffer entry) {
        if (RecordCommand.isEntry(entry)) {
            return new EntryChanges(List.of(), RecordCommand.decode(entry));
        }
        if (!entry.hasRemaining() || entry.get(entry.position()) != MIXED_VERSION) {
            return new EntryChanges(PinCommand.decode(entry), List.of());
        }
        entry.get();
        List<PinCommand> pins = new ArrayList<>();
        for (int left = Varint.readInt(entry, RecordCommit.MAX_WRITES); left > 0; left--) {
            pins.add(PinCommand.readChange(entry));
        }
        return new EntryChanges(pins, RecordChange.decodeAll(entry));
    }
}
