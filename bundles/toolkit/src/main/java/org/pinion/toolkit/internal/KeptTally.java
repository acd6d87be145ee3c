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
package org.pinion.toolkit.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.KeptBytes;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;

/** Adds up one kind of {@link KeptBytes} within a time limit, which begins when the tally is created. For one thread; blocks. */
public final class KeptTally {
    private static final Duration COUNT_LIMIT = Duration.ofSeconds(5);

    /** Measuring reads whole pins, so it ends earlier than counting. */
    private static final Duration MEASURE_LIMIT = Duration.ofSeconds(3);

    private final String unit;
    private final LongSupplier nanoTime;
    private final long beganNanos;
    private long count;
    private long bytes;
    private boolean isSized = true;
    private boolean isPartial;

    /** Begins to count a {@linkplain KeptBytes.Amount#unit unit}. */
    public KeptTally(String unit, LongSupplier nanoTime) {
        this.unit = unit;
        this.nanoTime = nanoTime;
        beganNanos = nanoTime.getAsLong();
    }

    /** Visits items until the time is over, which makes the amount partial, and closes the cursor. */
    public <T> void scan(Cursor<T> items, Consumer<T> visitor) {
        try (items) {
            for (T item = items.next(); item != null; item = items.next()) {
                if (left(COUNT_LIMIT).isNegative()) {
                    isPartial = true;
                    return;
                }
                visitor.accept(item);
            }
        }
    }

    /** Makes this tally partial if the scan of another one, which has found its units, was cut short. Returns this one. */
    public KeptTally foundBy(KeptTally scanning) {
        isPartial |= scanning.isPartial;
        return this;
    }

    /** Counts one unit, whose size is negative if it is unknown. */
    public void add(long unitBytes) {
        count++;
        bytes += unitBytes;
        isSized &= unitBytes >= 0;
    }

    /** Counts a copy that the node has. If {@code knownBytes} is negative, the node measures it while there is time. */
    public void addCopy(IpfsConnector node, Pin pin, long knownBytes) {
        add(knownBytes < 0 && isSized ? measure(node, pin) : knownBytes);
    }

    private long measure(IpfsConnector node, Pin pin) {
        Duration left = left(MEASURE_LIMIT);
        try {
            return node instanceof PinMeter meter && !left.isNegative()
                    ? Waits.awaitOrCancel(meter.measure(pin), left, "measuring " + pin.cid())
                    : -1;
        } catch (ClusterException unknown) {
            return -1;
        }
    }

    private Duration left(Duration limit) {
        return limit.minusNanos(nanoTime.getAsLong() - beganNanos);
    }

    /** The entry for what was counted; none if that is certainly nothing. */
    public List<KeptBytes> report(String kind, String reason, @Nullable Instant until, String command) {
        KeptBytes.Amount amount = new KeptBytes.Amount(count, unit, isSized && count > 0 ? bytes : null, isPartial);
        return count == 0 && !isPartial ? List.of() : List.of(new KeptBytes(kind, amount, reason, until, command));
    }
}
