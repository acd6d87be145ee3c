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

import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.VersionNotes.Size;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.part.Part;

/** Recognizes content that has a fraction of the size of the last good version, as the output of a failed command has. Any thread. */
public final class ShrunkContent {
    /** Content has shrunk if the last good version is more than this many times as large. */
    private static final int FACTOR = 4;

    /** Smaller content, such as a status line, can vary by any factor. */
    private static final long MIN_COMPARED_BYTES = 1000;

    private final Part<PinSizes> sizes;

    ShrunkContent(Part<PinSizes> sizes) {
        this.sizes = sizes;
    }

    /** The new version, with the result of the comparison. A rollback asks for its content by name, and a follow mirrors somebody else's. */
    NameVersion marked(NameVersion next, VersionHistory history) {
        return history.isFollow() || next.origin() != next.sequence()
                ? next
                : next.withNotes(compared(next.cid(), next.notes(), history.keptVersions()));
    }

    /** The notes of new content after a comparison with the last good one of some versions, newest first. */
    public VersionNotes compared(Cid next, VersionNotes notes, List<NameVersion> kept) {
        if (kept.isEmpty()) {
            return notes.withSize(notes.bytes(), Size.GOOD);
        }
        NameVersion good = kept.get(ReleasePlan.lastGood(kept));
        return compared(next, notes, good.cid(), good.notes().bytes());
    }

    /** The notes of new content after a comparison with other content. A negative size is looked up. */
    public VersionNotes compared(Cid next, VersionNotes notes, Cid good, long recordedBytes) {
        long bytes = bytes(next, notes.bytes());
        long goodBytes = bytes(good, recordedBytes);
        if (good.equals(next) || (goodBytes >= 0 && goodBytes < MIN_COMPARED_BYTES)) {
            return notes.withSize(bytes, Size.GOOD);
        }
        if (bytes < 0 || goodBytes < 0) {
            return notes.withSize(bytes, Size.UNKNOWN);
        }
        return notes.withSize(bytes, bytes < goodBytes / FACTOR ? Size.SHRUNK : Size.GOOD);
    }

    /** The size of content: the recorded one unless that is negative, else the measured one, else -1. */
    public long bytes(Cid cid, long recorded) {
        PinSizes measured = sizes.now();
        return recorded >= 0 || measured == null
                ? recorded
                : measured.sizeAtDepth(Pin.of(cid, PinOptions.NONE)).orElse(-1);
    }
}
