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
import org.pinion.toolkit.table.RowFields;

/**
 * What is known about the run that made a version.
 *
 * @param bytes the size of the content; negative if it is unknown
 * @param isIncomplete whether the run has left out files that it could not read
 * @param size how it compares with the last good version
 * @param restored when a restore brought it back; null if none has
 * @param began when the command that published it began; null if that is unknown
 */
public record VersionNotes(
        long bytes,
        boolean isIncomplete,
        Size size,
        @Nullable Instant restored,
        @Nullable Instant began) {

    /** Nothing is known. */
    public static final VersionNotes NONE = new VersionNotes(-1, false, Size.GOOD, null, null);

    /** How the size of a version compares with that of the last good one. */
    public enum Size {
        /** It is similar or larger, or does not matter. */
        GOOD,
        /** It is a fraction, as with the output of a failed command. */
        SHRUNK,
        /** One of the two sizes is not known yet. */
        UNKNOWN
    }

    /** The notes of a version before it has been compared with the earlier ones. */
    public VersionNotes(long bytes, boolean isIncomplete, @Nullable Instant restored, @Nullable Instant began) {
        this(bytes, isIncomplete, Size.GOOD, restored, began);
    }

    VersionNotes withSize(long measured, Size compared) {
        return new VersionNotes(measured, isIncomplete, compared, restored, began);
    }

    /** For the quota on bytes, which admits no content before its size is known, and so need not assume the worst until then. */
    public VersionNotes orGoodIfUnmeasured() {
        return bytes < 0 ? withSize(bytes, Size.GOOD) : this;
    }

    /** Whether the version has shrunk, or may have. */
    public boolean isSuspect() {
        return size != Size.GOOD;
    }

    /** Whether nothing is known to be wrong with the version. */
    public boolean isComplete() {
        return !isIncomplete && !isSuspect();
    }

    static VersionNotes decode(byte[] encoded) {
        if (!(DagCbor.decode(encoded) instanceof Map<?, ?> row)) {
            throw new IllegalArgumentException("its notes have an unknown form");
        }
        return new VersionNotes(
                RowFields.number(row, "bytes"),
                RowFields.flag(row, "incomplete"),
                !row.containsKey("shrunk") ? Size.GOOD : RowFields.flag(row, "shrunk") ? Size.SHRUNK : Size.UNKNOWN,
                row.containsKey("restored") ? RowFields.time(row, "restored") : null,
                row.containsKey("began") ? RowFields.time(row, "began") : null);
    }

    byte[] encode() {
        Map<String, Object> row = new HashMap<>(Map.of("bytes", bytes, "incomplete", isIncomplete));
        if (isSuspect()) {
            row.put("shrunk", size == Size.SHRUNK);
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
