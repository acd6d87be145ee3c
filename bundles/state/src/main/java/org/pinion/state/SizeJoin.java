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
package org.pinion.state;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.flow.Cursor;

/** Looks up the sizes of CIDs that come in ascending order: the first ones singly, and many by a merge join. For one thread. */
final class SizeJoin implements AutoCloseable {
    private static final int MAX_SINGLE_LOOKUPS = 2048;
    private static final long UNKNOWN = -1;

    private final Supplier<PinSizes> sizes;
    private int lookups;
    private @Nullable Cursor<PinSizes.Entry> all;
    private PinSizes.@Nullable Entry entry;

    SizeJoin(Supplier<PinSizes> sizes) {
        this.sizes = sizes;
    }

    /** The size in bytes, or -1. */
    long of(Cid cid) {
        Cursor<PinSizes.Entry> entries = all;
        if (entries == null) {
            if (++lookups <= MAX_SINGLE_LOOKUPS) {
                return sizes.get().size(cid).orElse(UNKNOWN);
            }
            entries = sizes.get().list();
            all = entries;
            entry = entries.next();
        }
        while (entry != null && entry.cid().compareTo(cid) < 0) {
            entry = entries.next();
        }
        return entry != null && entry.cid().equals(cid) ? entry.bytes() : UNKNOWN;
    }

    @Override
    public void close() {
        if (all != null) {
            all.close();
        }
    }
}
