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
package org.pinion.itests.testkit.fakes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;

/** The change log and the groups of a fake pin set, found by reading all of it at every call. */
public class ScannedPinIndexes implements PinChanges, PinGroups {
    private static final AtomicLong EPOCHS = new AtomicLong();

    private final Supplier<Collection<Pin>> source;
    private final List<Cid> log = new ArrayList<>();
    private Map<Cid, Pin> seen = new LinkedHashMap<>();
    private long epoch = EPOCHS.incrementAndGet();

    /** Follows a pin set. */
    public ScannedPinIndexes(PinState state) {
        source = () -> state.list(null).take(Integer.MAX_VALUE);
    }

    /** Follows a map that the test changes. */
    public ScannedPinIndexes(Map<Cid, Pin> pins) {
        source = () -> List.copyOf(pins.values());
    }

    /** Makes all positions unusable, as an import does. */
    public synchronized void newEpoch() {
        epoch = EPOCHS.incrementAndGet();
    }

    /** Logs a change that a comparison cannot find, such as a pin that was added and removed between two calls. */
    public synchronized void logChange(Cid cid) {
        log.add(cid);
    }

    /** Logs a change as it is made; {@code pin} is null for a removal. */
    final synchronized void changed(Cid cid, @Nullable Pin pin) {
        if (!Objects.equals(pin, pin == null ? seen.remove(cid) : seen.put(cid, pin))) {
            log.add(cid);
        }
    }

    /** Whether there may be changes that were not logged as they were made. */
    boolean needsComparison(int knownPins) {
        return true;
    }

    @Override
    public synchronized Position end() {
        if (!needsComparison(seen.size())) {
            return new Position(epoch, log.size());
        }
        Map<Cid, Pin> now = new LinkedHashMap<>();
        source.get().forEach(pin -> now.put(pin.cid(), pin));
        seen.keySet().stream().filter(cid -> !now.containsKey(cid)).forEach(log::add);
        now.values().stream().filter(pin -> !pin.equals(seen.get(pin.cid()))).forEach(pin -> log.add(pin.cid()));
        seen = now;
        return new Position(epoch, log.size());
    }

    @Override
    public synchronized Optional<Page> after(Position position, int limit) {
        long to = Math.min(end().sequence(), position.sequence() + limit);
        return position.epoch() != epoch || position.sequence() > to
                ? Optional.empty()
                : Optional.of(new Page(log.subList((int) position.sequence(), (int) to), new Position(epoch, to)));
    }

    @Override
    public Cursor<Group> groups(@Nullable Key after) {
        TreeMap<Key, Group> groups = new TreeMap<>(Comparator.comparing(Key::toString));
        grouped()
                .forEach(pin -> groups.merge(
                        Key.of(pin),
                        new Group(Key.of(pin), 1, PinGroups.hash(pin.cid())),
                        (a, b) -> new Group(a.key(), a.pins() + b.pins(), a.digest() + b.digest())));
        return Cursor.of((after == null ? groups : groups.tailMap(after, false)).values());
    }

    @Override
    public Cursor<Pin> pins(Key group, @Nullable Cid after) {
        return Cursor.of(grouped()
                .filter(pin ->
                        Key.of(pin).equals(group) && (after == null || pin.cid().compareTo(after) > 0))
                .sorted(Comparator.comparing(Pin::cid))
                .toList());
    }

    private Stream<Pin> grouped() {
        return source.get().stream().filter(pin -> pin.type() != PinType.META);
    }
}
