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

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The history of a change log: for each run of the peer that wrote to it, a random ID and the last sequence number. A peer
 * whose disk was replaced or restored from a copy uses sequence numbers again, but in a new epoch, so its readers miss nothing.
 *
 * @param ends the end of each epoch, oldest first
 */
record LogEpochs(List<LogPosition> ends) {
    static final LogEpochs NONE = new LogEpochs(List.of());

    /** A reader that was away for more runs than these reads the whole log again. */
    private static final int MAX_EPOCHS = 32;

    LogPosition end() {
        return ends.isEmpty() ? LogPosition.START : ends.get(ends.size() - 1);
    }

    /** This history with a new end, which continues the last epoch or begins another. */
    LogEpochs extendedTo(LogPosition end) {
        List<LogPosition> more = new ArrayList<>(ends);
        more.removeIf(old -> old.epoch() == end.epoch());
        more.add(end);
        return new LogEpochs(List.copyOf(more.subList(Math.max(0, more.size() - MAX_EPOCHS), more.size())));
    }

    /** The sequence number up to which a reader at that position has seen this log. */
    long sharedWith(LogPosition reader) {
        return ends.stream()
                .filter(end -> end.epoch() == reader.epoch())
                .mapToLong(end -> Math.min(end.sequence(), reader.sequence()))
                .findFirst()
                .orElse(0);
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(ends.size() * LogPosition.BYTES);
        ends.forEach(end -> out.put(end.encode()));
        return out.array();
    }

    static LogEpochs decode(byte[] row) {
        List<LogPosition> ends = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(row); in.hasRemaining(); ) {
            ends.add(LogPosition.decode(in));
        }
        return new LogEpochs(ends);
    }
}
