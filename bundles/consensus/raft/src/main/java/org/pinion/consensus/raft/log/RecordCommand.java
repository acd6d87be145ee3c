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
import java.util.List;
import org.pinion.consensus.common.RecordChange;

/**
 * The changes of one commit. An entry can hold several commits, and does not mark their boundaries.
 *
 * <pre>
 * entry: | version 2 | {@link RecordChange} | ...
 * </pre>
 *
 * @param changes the changes; the log orders them, so their clocks are unused
 * @param local see {@link LogCommand#local}; it is not in the entry
 * @param urgent see {@link LogCommand#urgent}; it is not in the entry
 */
public record RecordCommand(List<RecordChange> changes, boolean local, boolean urgent) implements LogCommand {
    private static final int VERSION = 2;

    /** Whether an entry holds changes of records. */
    public static boolean isEntry(ByteBuffer entry) {
        return entry.hasRemaining() && entry.get(entry.position()) == VERSION;
    }

    /** Decodes an entry for which {@link #isEntry} holds; throws {@link IllegalArgumentException} if it is malformed. */
    public static List<RecordChange> decode(ByteBuffer entry) {
        return RecordChange.decodeAll(entry.position(entry.position() + 1));
    }

    @Override
    public int entryVersion() {
        return VERSION;
    }

    @Override
    public String subject() {
        return "record " + changes.get(0).table() + "/" + changes.get(0).key();
    }

    @Override
    public int bytes() {
        return changes.stream().mapToInt(RecordChange::bytes).sum();
    }

    @Override
    public void writeTo(ByteArrayOutputStream out) {
        changes.forEach(change -> out.writeBytes(change.encode()));
    }
}
