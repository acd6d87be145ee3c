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

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;

/**
 * A sorted list of the pins that match a search. Each batch is selected with a bounded heap in one scan of the pin set, so no index
 * has to be written when a pin is made, and the time does not depend on what matches. Newest first, the usual order, follows the
 * index of creation times for as long as matches are frequent there. For one thread.
 */
final class SortedPins implements Cursor<Pin> {
    private static final int MAX_NAME_CHARS = 256;
    private static final int LATER_BATCH_FACTOR = 8;

    /** How many more pins that do not match may be read through the index for each one that does. */
    private static final int MISSES_PER_MATCH = 100;

    /**
     * What is asked for.
     *
     * @param firstBatch how many pins the first scan selects
     */
    record Request(PinQuery query, SearchText.Matcher text, PinOrder order, int firstBatch) {
        Request(PinQuery query, SearchText text, PinOrder order, int firstBatch) {
            this(query, text.matcher(), order, firstBatch);
        }

        boolean matches(Pin pin) {
            return query.matches(pin) && text.matches(pin);
        }
    }

    /** A position in the form in which it is compared. */
    @SuppressWarnings("ArrayRecordComponent") // compared by the list's comparator only
    private record SortKey(long number, String name, byte[] cid) {}

    private final StoredPins pins;
    private final Request request;
    private final Supplier<PinSizes> sizes;
    private final Deque<SortKey> batch = new ArrayDeque<>();
    private @Nullable Cursor<byte[]> newest;
    private @Nullable SortKey last;
    private long missesLeft;
    private int batchSize;
    private boolean scannedToEnd;

    SortedPins(StoredPins pins, Request request, PinOrder.@Nullable Position after, Supplier<PinSizes> sizes) {
        this.pins = pins;
        this.request = request;
        this.sizes = sizes;
        batchSize = request.firstBatch();
        missesLeft = batchSize;
        last = after == null
                ? null
                : key(after.number(), after.name(), after.cid().bytes());
        newest = request.order().equals(PinOrder.NEWEST_FIRST) ? pins.newestKeys(after) : null;
    }

    @Override
    public @Nullable Pin next() {
        Pin pin = nextFromIndex();
        while (pin == null && !(batch.isEmpty() && scannedToEnd)) {
            SortKey key = batch.poll();
            if (key == null) {
                selectBatch();
            } else {
                last = key;
                pin = matching(key);
            }
        }
        return pin;
    }

    /** Null once a scan has to take over, which also finds the pins that have no creation time. */
    private @Nullable Pin nextFromIndex() {
        for (Cursor<byte[]> keys = newest; keys != null; keys = newest) {
            byte[] row = missesLeft-- > 0 ? keys.next() : null;
            if (row == null) {
                close();
                break;
            }
            SortKey key = key(
                    IndexRows.secondOfTime(row), "", IndexRows.cidOfTime(row).bytes());
            last = key;
            Pin pin = matching(key);
            if (pin != null) {
                missesLeft += MISSES_PER_MATCH;
                return pin;
            }
        }
        return null;
    }

    /** The pin as it is now, because it may have changed since its key was read. */
    private @Nullable Pin matching(SortKey key) {
        return pins.get(Cid.ofBytes(key.cid)).filter(request::matches).orElse(null);
    }

    private void selectBatch() {
        PriorityQueue<SortKey> best = new PriorityQueue<>((a, b) -> compare(b, a));
        boolean hasConditions = !request.query().equals(PinQuery.ALL);
        try (Cursor<Row> rows = pins.candidates(request.query(), null);
                SizeJoin join = new SizeJoin(sizes)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                SortKey key = keyIfTextMatches(row, join);
                boolean inBatch = key != null
                        && (best.size() < batchSize || compare(key, best.element()) < 0)
                        && (last == null || compare(key, last) > 0);
                if (inBatch && (!hasConditions || meetsConditions(row))) {
                    best.add(key);
                    if (best.size() > batchSize) {
                        best.remove();
                    }
                }
            }
        }
        scannedToEnd = best.size() < batchSize;
        batchSize = request.firstBatch() * LATER_BATCH_FACTOR;
        while (!best.isEmpty()) {
            batch.addFirst(best.remove());
        }
    }

    private @Nullable SortKey keyIfTextMatches(Row row, SizeJoin join) {
        PinSummary summary = PinSummary.read(row.value());
        if (summary == null || !request.text().matches(row.key(), summary.name())) {
            return null;
        }
        boolean bySize = request.order().key() == PinOrder.Key.SIZE;
        return key(bySize ? join.of(Cid.ofBytes(row.key())) : summary.createdSecond(), summary.name(), row.key());
    }

    private boolean meetsConditions(Row row) {
        Pin pin = pins.decode(row);
        return pin != null && request.query().matches(pin);
    }

    /** Compares places in a list that has an order. */
    static Comparator<PinOrder.Position> comparator(PinOrder order) {
        return order.key() == PinOrder.Key.CID
                ? Comparator.comparing(PinOrder.Position::cid)
                : Comparator.comparing(
                        place -> key(
                                order, place.number(), place.name(), place.cid().bytes()),
                        (a, b) -> compare(order, a, b));
    }

    private SortKey key(long number, String name, byte[] cid) {
        return key(request.order(), number, name, cid);
    }

    private static SortKey key(PinOrder order, long number, String name, byte[] cid) {
        return order.key() == PinOrder.Key.NAME
                ? new SortKey(0, SearchText.fold(name.substring(0, Math.min(name.length(), MAX_NAME_CHARS))), cid)
                : new SortKey(number, "", cid);
    }

    private int compare(SortKey a, SortKey b) {
        return compare(request.order(), a, b);
    }

    private static int compare(PinOrder order, SortKey a, SortKey b) {
        int byValue = a.number == b.number ? a.name.compareTo(b.name) : Long.compare(a.number, b.number);
        if (byValue == 0) {
            return Arrays.compareUnsigned(a.cid, b.cid);
        }
        return order.reverse() ? -Integer.signum(byValue) : byValue;
    }

    @Override
    public void close() {
        if (newest != null) {
            newest.close();
            newest = null;
        }
    }
}
