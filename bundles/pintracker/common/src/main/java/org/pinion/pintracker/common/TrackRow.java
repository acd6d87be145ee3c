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
package org.pinion.pintracker.common;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;

/**
 * The tracker's record of a CID between operations. A CID in the pin set without a row has not been processed yet; a
 * row whose CID is not in the pin set still has to be unpinned.
 *
 * <pre>
 * | version 1 | phase | flags | 4 bytes attempts | 8 bytes since, ms since 1970 | error, UTF-8 |
 * </pre>
 *
 * <p>Flag 1 is the priority. Flag 2 inverts the default of {@code recursive}, which is true only in the phase {@code PINNED}.
 *
 * @param phase the result of the last operation
 * @param attempts the number of attempts
 * @param priority whether it was a priority pin
 * @param sinceMillis when the operation ended, in milliseconds since the epoch
 * @param error the reason of a failure; otherwise empty
 * @param recursive whether the tracker has held a recursive pin of the CID and has not replaced it by a direct one
 */
public record TrackRow(Phase phase, int attempts, boolean priority, long sinceMillis, String error, boolean recursive) {
    private static final byte VERSION = 1;
    private static final int PRIORITY = 1;
    private static final int INVERTED = 2;
    private static final int HEAD_BYTES = 15;
    private static final int MAX_ERROR_CHARS = 1024;

    /** The result of the last operation. The numbers are stored and must never change. */
    public enum Phase {
        /** The IPFS node has the pin. */
        PINNED(1),
        /** The IPFS node had the pin, or should have it, but does not. */
        LOST(2),
        /** Pinning failed. */
        PIN_ERROR(3),
        /** Unpinning failed. */
        UNPIN_ERROR(4);

        private final int number;

        Phase(int number) {
            this.number = number;
        }

        /** Whether the operation failed. */
        public boolean isFailure() {
            return this == PIN_ERROR || this == UNPIN_ERROR;
        }

        private static Phase of(int number) {
            for (Phase phase : values()) {
                if (phase.number == number) {
                    return phase;
                }
            }
            throw new IllegalArgumentException("unknown phase " + number + " in a row of the tracker");
        }
    }

    /** Truncates long errors. */
    public TrackRow {
        error = error.length() > MAX_ERROR_CHARS ? error.substring(0, MAX_ERROR_CHARS) : error;
    }

    /** Creates a row with the default of {@code recursive}. */
    public TrackRow(Phase phase, int attempts, boolean priority, long sinceMillis, String error) {
        this(phase, attempts, priority, sinceMillis, error, phase == Phase.PINNED);
    }

    /** Returns this row with another value of {@code recursive}. */
    public TrackRow withRecursive(boolean held) {
        return new TrackRow(phase, attempts, priority, sinceMillis, error, held);
    }

    /** Returns this row of a failure or loss as the successor of another, whose recursive pin may still be on the node. */
    TrackRow after(@Nullable TrackRow previous) {
        return withRecursive(previous != null && previous.recursive);
    }

    /** Whether the tracker still has to replace its recursive pin by this direct one. */
    boolean needsDowngradeTo(Pin pin) {
        return recursive && pin.maxDepth() == 0;
    }

    /** Whether this row records a complete copy in the pin's mode. */
    boolean satisfies(Pin pin) {
        return phase == Phase.PINNED && recursive == (pin.maxDepth() != 0);
    }

    /** Whether this row records the same complete copy as an earlier one. */
    boolean confirms(@Nullable TrackRow previous) {
        return phase == Phase.PINNED && previous != null && previous.phase == phase && previous.recursive == recursive;
    }

    /** Returns the row of a pin that the IPFS node has in the pin's mode. */
    static TrackRow pinned(Pin pin, long sinceMillis) {
        return pinned(sinceMillis).withRecursive(pin.maxDepth() != 0);
    }

    /** Returns the row of a recursive pin that the IPFS node has. */
    public static TrackRow pinned(long sinceMillis) {
        return new TrackRow(Phase.PINNED, 0, false, sinceMillis, "");
    }

    /** Returns the row of a pin that the IPFS node has lost. */
    public static TrackRow lost(long sinceMillis) {
        return new TrackRow(Phase.LOST, 0, false, sinceMillis, "");
    }

    /** Encodes the row for storage. */
    public byte[] encode() {
        byte[] text = error.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(HEAD_BYTES + text.length)
                .put(VERSION)
                .put((byte) phase.number)
                .put((byte) ((priority ? PRIORITY : 0) | (recursive == (phase == Phase.PINNED) ? 0 : INVERTED)))
                .putInt(attempts)
                .putLong(sinceMillis)
                .put(text)
                .array();
    }

    /**
     * Decodes a row.
     *
     * @throws IllegalArgumentException if the bytes are not a valid row
     */
    public static TrackRow decode(byte[] bytes) {
        if (bytes.length < HEAD_BYTES || bytes[0] != VERSION) {
            throw new IllegalArgumentException("row of the tracker has " + bytes.length + " bytes or another version");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
        Phase phase = Phase.of(in.get());
        int flags = in.get();
        int attempts = in.getInt();
        long since = in.getLong();
        return new TrackRow(
                phase,
                attempts,
                (flags & PRIORITY) != 0,
                since,
                new String(bytes, HEAD_BYTES, bytes.length - HEAD_BYTES, StandardCharsets.UTF_8),
                (phase == Phase.PINNED) == ((flags & INVERTED) == 0));
    }
}
