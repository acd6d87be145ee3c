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
package org.pinion.ipfsconnector.embedded.pinning;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.capacity.SizeLimit;

/** Counts the bytes of the distinct blocks of one {@link PinWalk}, and enforces the size limit. For the walk's thread. */
final class WalkMeter {
    private static final int MAX_INLINE_CIDS = 16_384;

    private final Object content;
    private final SizeLimit limit;

    /** Blocks that count when they arrive; bounded by the number of wants. */
    private final Set<Cid> awaited = new HashSet<>();

    private final Set<Cid> inline = new HashSet<>();
    private volatile long bytes;

    /**
     * Creates a meter.
     *
     * @param content names the pin in the error
     */
    WalkMeter(Object content, SizeLimit limit) {
        this.content = content;
        this.limit = limit;
    }

    /** Thread-safe. */
    long bytes() {
        return bytes;
    }

    /** The walk has reached a block for the first time; the entry is null if it has to be fetched. */
    void reached(Cid cid, @Nullable Entry entry) {
        if (entry == null) {
            awaited.add(cid);
        } else {
            add(entry.bytes());
        }
    }

    /** The walk has reached a CID that contains its block, perhaps not for the first time. */
    void reachedInline(Cid cid) {
        if (inline.size() < MAX_INLINE_CIDS ? inline.add(cid) : !inline.contains(cid)) {
            add(cid.multihash().digestSize());
        }
    }

    void arrived(Cid cid, int length) {
        if (awaited.remove(cid)) {
            add(length);
        }
    }

    boolean hasCountedInline(Cid cid) {
        return inline.contains(cid);
    }

    void add(long length) {
        long total = bytes + length;
        bytes = total;
        limit.check(content, total);
    }
}
