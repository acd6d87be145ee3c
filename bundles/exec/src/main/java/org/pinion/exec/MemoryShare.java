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
package org.pinion.exec;

import org.pinion.spi.exec.MemoryUse;

/**
 * The limits of one {@link MemoryUse}.
 *
 * @param guaranteedBytes what no other use can take
 * @param maxBytes the most that it may hold, together with memory that all uses have in common
 * @param maxReservations bounds the threads of a use whose holders block one each
 */
record MemoryShare(long guaranteedBytes, long maxBytes, int maxReservations, long maxBytesPerOwner, int maxWaiting) {
    private static final int PARTS = 32;
    private static final int MANY = Integer.MAX_VALUE;
    private static final long ALL = Long.MAX_VALUE;
    /** A request that waits has no reservation yet, and keeps about 15 KiB. The queue of a use thus takes an eighth of the budget's size. */
    private static final int BUDGET_BYTES_PER_WAITING = 128 << 10;

    private static final int MIN_WAITING = 256;
    private static final int MAX_WAITING = 16_384;

    /** Three of the largest messages. */
    private static final long MAX_RECEIVED_PER_NODE = 12 << 20;

    static MemoryShare of(MemoryUse use, long totalBytes) {
        long part = totalBytes / PARTS;
        int waiting = (int) Math.max(MIN_WAITING, Math.min(MAX_WAITING, totalBytes / BUDGET_BYTES_PER_WAITING));
        return switch (use) {
            case PUSH -> new MemoryShare(3 * part, ALL, MANY, ALL, waiting);
            case BITSWAP_RECEIVE -> new MemoryShare(2 * part, ALL, MANY, MAX_RECEIVED_PER_NODE, waiting);
            case BITSWAP_SEND -> new MemoryShare(part, 8 * part, MANY, ALL, waiting);
            case PAGE, EXPORT -> new MemoryShare(part, ALL, MANY, ALL, waiting);
            case LOOKUP -> new MemoryShare(part / 2, ALL, 128, ALL, waiting);
            case LISTING -> new MemoryShare(part / 2, ALL, 96, ALL, waiting);
            case DOWNLOAD -> new MemoryShare(2 * part, ALL, MANY, ALL, waiting);
            case WALK, FOLDER -> new MemoryShare(0, ALL, MANY, ALL, waiting);
            // The server also keeps 64 KiB of the body of each upload that waits.
            case UPLOAD -> new MemoryShare(2 * part, ALL, 64, ALL, waiting / 2);
            case KEPT_BLOCK, PREFETCH -> new MemoryShare(0, 4 * part, MANY, ALL, 0);
        };
    }

    /** Whether holders can do without this memory, and therefore never wait for it. */
    boolean isOptional() {
        return maxWaiting == 0;
    }
}
