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
package org.pinion.datastore.rocksdb;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A sealed segment's file, compared with its entry.
 *
 * @param size 0 if the file is missing
 * @param header null if the segment has none, or it is damaged
 */
record SegmentFile(Segment entry, long size, SegmentFormat.@Nullable Header header) {
    static SegmentFile read(Segment entry, BlockDisk disk) throws IOException {
        return new SegmentFile(
                entry,
                disk.io().size(entry.number()),
                entry.isDescribed() ? disk.io().header(entry.number()) : null);
    }

    /** Whether the file is another segment with the same number. */
    boolean isForeign() {
        return header != null && header.generation() != entry.generation();
    }

    /** Where the bytes begin that the index has not accounted for. */
    long unindexedFrom() {
        return Math.max(entry.indexed(), entry.headerBytes());
    }

    /** Where the bytes end that may have been acknowledged. */
    long committed() {
        return header == null ? size : Math.min(size, header.committed());
    }

    /** Whether each byte without a block in the index is either set aside or garbage. */
    boolean isIndexed() {
        return !isForeign() && committed() <= unindexedFrom();
    }
}
