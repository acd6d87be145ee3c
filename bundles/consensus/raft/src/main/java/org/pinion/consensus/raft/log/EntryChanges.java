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

import java.nio.ByteBuffer;
import java.util.List;
import org.pinion.consensus.common.RecordChange;

/**
 * What one log entry changes: either {@linkplain PinCommand pins} or {@linkplain RecordCommand records}.
 *
 * @param pins the changes of pins
 * @param records the changes of records
 */
public record EntryChanges(List<PinCommand> pins, List<RecordChange> records) {

    /** Decodes an entry; throws {@link IllegalArgumentException} if it is malformed or has a newer version. */
    public static EntryChanges decode(ByteBuffer entry) {
        return RecordCommand.isEntry(entry)
                ? new EntryChanges(List.of(), RecordCommand.decode(entry))
                : new EntryChanges(PinCommand.decode(entry), List.of());
    }
}
