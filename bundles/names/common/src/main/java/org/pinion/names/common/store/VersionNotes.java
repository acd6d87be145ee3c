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
package org.pinion.names.common.store;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagCbor;

/**
 * What is known about the run that made a version.
 *
 * @param bytes the size of the content; negative if it is unknown
 * @param isIncomplete whether the run has left out files that it could not read
 * @param isShrunk whether it has a fraction of the size of the last good version, as the output of a failed command has
 * @param restored when a restore brought it back; null if none has
 * @param began when the command that published it began; null if that is unknown
 */
public record VersionNotes(
        long bytes,
        boolean isIncomplete,
        boolean isShrunk,
        @Nullable Instant restored,
        @Nullable Instant began) {

    /** Nothing is known. */
    public static final VersionNotes NONE = new VersionNotes(-1, false, false, null, null);

    /** The notes of a version before it has been compared with the earlier ones. */
    public VersionNotes(long bytes, boolean isIncomplete, @Nullable Instant restored, @Nullable Instant began) {
        this(bytes, isIncomplete, false, restored, began);
    }

    VersionNotes asShrunk() {
        return new VersionNotes(bytes, isIncomplete, true, restored, began);
    }

    /** Whether nothing is known to be wrong with the version. */
    public boolean isComplete() {
        return !isIncomplete && !isShrunk;
    }

    static VersionNotes decode(byte[] encoded) {
        if (!(DagCbor.decode(encoded) instanceof Map<?, ?> row)) {
            throw new IllegalArgumentException("its notes have an unknown form");
        }
        return new VersionNotes(
                RowFields.number(row, "bytes"),
                RowFields.flag(row, "incomplete"),
                row.containsKey("shrunk"),
                row.containsKey("restored") ? RowFields.time(row, "restored") : null,
                row.containsKey("began") ? RowFields.time(row, "began") : null);
    }

    byte[] encode() {
        Map<String, Object> row = new HashMap<>(Map.of("bytes", bytes, "incomplete", isIncomplete));
        if (isShrunk) {
            row.put("shrunk", true);
        }
        if (restored != null) {
            row.put("restored", restored.toEpochMilli());
        }
        if (began != null) {
            row.put("began", began.toEpochMilli());
        }
        return DagCbor.encode(row);
    }
}
