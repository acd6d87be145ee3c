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
package org.pinion.maintenance.sizes;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/** The space that this peer has reserved on one peer, oldest first. Not thread-safe. */
final class Reservations {
    /** Few enough that their sum cannot overflow unnoticed, and that a hundred peers take a few megabytes. */
    private static final int MAX_ENTRIES = 512;

    private record Reservation(long bytes, long unixNanos) {}

    private final Map<Cid, Reservation> entries = new LinkedHashMap<>();
    private @Nullable Cid newest;
    private long bytes;

    /** Replaces an earlier reservation for the same CID. */
    void add(Cid cid, long size, long nowUnixNanos) {
        long more = Bytes.clamp(size);
        take(cid);
        if (entries.size() == MAX_ENTRIES) {
            // The newest is merged into this one, so its bytes stay reserved a little longer.
            more = Bytes.clamp(more + take(Objects.requireNonNull(newest)));
        }
        newest = cid;
        entries.put(cid, new Reservation(more, nowUnixNanos));
        bytes += more;
    }

    private long take(Cid cid) {
        Reservation removed = entries.remove(cid);
        long size = removed == null ? 0 : removed.bytes();
        bytes -= size;
        return size;
    }

    /** Ends the reservations that were made before a time. */
    void endBefore(long unixNanos) {
        if (entries.isEmpty()) {
            return;
        }
        for (Iterator<Reservation> all = entries.values().iterator(); all.hasNext(); ) {
            Reservation oldest = all.next();
            if (oldest.unixNanos() >= unixNanos) {
                return;
            }
            bytes -= oldest.bytes();
            all.remove();
        }
    }

    long bytes() {
        return bytes;
    }
}
