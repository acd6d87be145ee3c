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
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.part.Part;

/** Recognizes content that has a fraction of the size of the last good version, as the output of a failed command has. Any thread. */
final class ShrunkContent {
    /** Content has shrunk if the last good version is more than this many times as large. */
    private static final int FACTOR = 4;

    /** Smaller content, such as a status line, can vary by any factor. */
    private static final long MIN_COMPARED_BYTES = 1000;

    private final Part<PinSizes> sizes;

    ShrunkContent(Part<PinSizes> sizes) {
        this.sizes = sizes;
    }

    /** The new version, with a mark if it has shrunk. A rollback asks for its content by name, and a follow mirrors somebody else's. */
    NameVersion marked(NameVersion next, VersionHistory history) {
        List<NameVersion> kept = history.keptVersions();
        if (kept.isEmpty() || history.isFollow() || next.origin() != next.sequence()) {
            return next;
        }
        NameVersion good = kept.get(ReleasePlan.lastGood(kept));
        long bytes = next.notes().bytes();
        long goodBytes = bytes(good);
        return !good.cid().equals(next.cid())
                        && bytes >= 0
                        && goodBytes >= MIN_COMPARED_BYTES
                        && bytes < goodBytes / FACTOR
                ? next.withNotes(next.notes().asShrunk())
                : next;
    }

    /** A version that was a plain pin has recorded no size. */
    private long bytes(NameVersion version) {
        PinSizes measured = sizes.now();
        return version.notes().bytes() >= 0 || measured == null
                ? version.notes().bytes()
                : measured.sizeAtDepth(Pin.of(version.cid(), PinOptions.NONE)).orElse(-1);
    }
}
