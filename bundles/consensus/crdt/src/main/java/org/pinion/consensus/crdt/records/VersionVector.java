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
package org.pinion.consensus.crdt.records;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** For each epoch of any peer's log, the highest sequence number that is covered. Thread-safe; it only grows. */
final class VersionVector {
    private static final int POSITIONS_PER_CHUNK = 16_384;

    private final Map<Long, Long> sequences = new ConcurrentHashMap<>();

    boolean covers(LogPosition dot) {
        return dot.sequence() > 0 && dot.sequence() <= sequences.getOrDefault(dot.epoch(), 0L);
    }

    void add(LogPosition dot) {
        if (dot.sequence() > 0) {
            sequences.merge(dot.epoch(), dot.sequence(), Math::max);
        }
    }

    void addAll(Iterable<LogPosition> dots) {
        for (LogPosition dot : dots) {
            add(dot);
        }
    }

    List<LogPosition> positions() {
        return sequences.entrySet().stream()
                .map(epoch -> new LogPosition(epoch.getKey(), epoch.getValue()))
                .toList();
    }

    /** The positions that another vector does not cover. */
    List<LogPosition> beyond(VersionVector other) {
        return positions().stream().filter(position -> !other.covers(position)).toList();
    }

    /** At least one chunk, each small enough for the response to a query. */
    List<byte[]> encodeChunks() {
        List<LogPosition> all = positions();
        List<byte[]> chunks = new ArrayList<>();
        for (int from = 0; from == 0 || from < all.size(); from += POSITIONS_PER_CHUNK) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            all.subList(from, Math.min(all.size(), from + POSITIONS_PER_CHUNK))
                    .forEach(position -> position.writeCompact(out));
            chunks.add(out.toByteArray());
        }
        return chunks;
    }

    /** Throws {@link IllegalArgumentException} if the chunk is malformed. */
    void addChunk(byte[] chunk) {
        for (ByteBuffer in = ByteBuffer.wrap(chunk); in.hasRemaining(); ) {
            add(LogPosition.readCompact(in));
        }
    }
}
