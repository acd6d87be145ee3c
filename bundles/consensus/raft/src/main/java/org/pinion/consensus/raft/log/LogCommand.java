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
import java.util.List;

/** One change in a log entry. An entry begins with a version byte, which also says what kind of changes it holds. */
public sealed interface LogCommand permits PinCommand, RecordCommand, ConditionalCommand {
    /** The first byte of an entry with changes of this kind. */
    int entryVersion();

    /** Names what is changed, for error messages. */
    String subject();

    /** Returns an upper bound of the encoded size. */
    int bytes();

    /** Whether its writer waits until this peer has applied it, rather than only until the readers of barriers show it. */
    default boolean local() {
        return true;
    }

    /** Whether a full peer applies it ahead of its turn. It then shares an entry only with other such changes. */
    default boolean urgent() {
        return false;
    }

    void writeTo(ByteArrayOutputStream out);

    /** Encodes an entry from at least one change; all must be of one kind. */
    static byte[] encode(List<? extends LogCommand> changes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(
                1 + changes.stream().mapToInt(LogCommand::bytes).sum());
        out.write(changes.get(0).entryVersion());
        changes.forEach(change -> change.writeTo(out));
        return out.toByteArray();
    }
}
