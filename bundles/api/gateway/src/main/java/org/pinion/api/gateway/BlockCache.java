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
package org.pinion.api.gateway;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** The blocks that the gateway has fetched from other nodes, up to a size. The least recently used go first. Thread-safe. */
final class BlockCache {
    /** What an entry takes beside its data. */
    private static final int ENTRY_BYTES = 200;

    private final Map<Multihash, byte[]> blocks = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;
    private long maxBytes;

    synchronized void setLimit(long limitBytes) {
        maxBytes = Math.max(0, limitBytes);
        evict();
    }

    synchronized byte @Nullable [] get(Cid cid) {
        return blocks.get(cid.multihash());
    }

    synchronized void put(Cid cid, byte[] data) {
        if (data.length + ENTRY_BYTES <= maxBytes && blocks.put(cid.multihash(), data) == null) {
            bytes += data.length + ENTRY_BYTES;
            evict();
        }
    }

    private void evict() {
        for (Iterator<byte[]> oldest = blocks.values().iterator(); bytes > maxBytes; oldest.remove()) {
            bytes -= oldest.next().length + ENTRY_BYTES;
        }
    }
}
