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
package org.pinion.toolkit.job.internal;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.toolkit.job.Next;

/**
 * A {@link Scan} of the pins of some groups, one group after another. A pin that changes its group meanwhile may be passed twice or
 * not at all. Not thread-safe; blocks on the disk.
 */
public final class GroupScan {
    /** A pin, or the end of a group. Skipped groups have an end too, so they count towards a batch. */
    private record Row(PinGroups.Key group, @Nullable Pin pin) {}

    private final Scan<Row, Row> rows;

    GroupScan(Parts parts, Executors executors, Predicate<PinGroups.Group> wanted) {
        Part<PinGroups> index = parts.of(PinGroups.class);
        rows = new Scan<>(parts, executors, after -> new Rows(index.get(), wanted, after), row -> row);
    }

    /** As {@link Scan#advance}. */
    public boolean advance(Predicate<Pin> sink) {
        return rows.advance(row -> row.pin == null || sink.test(row.pin));
    }

    /** When the budget allows the next batch. */
    public Next next() {
        return rows.next();
    }

    private static final class Rows implements Cursor<Row> {
        private final PinGroups index;
        private final Predicate<PinGroups.Group> wanted;
        private final Cursor<PinGroups.Group> groups;
        private @Nullable Cursor<Pin> pins;
        private @Nullable Row last;

        Rows(PinGroups index, Predicate<PinGroups.Group> wanted, @Nullable Row after) {
            this.index = index;
            this.wanted = wanted;
            last = after;
            groups = index.groups(after == null ? null : after.group);
        }

        @Override
        public @Nullable Row next() {
            Row before = last;
            if (before != null && before.pin != null) {
                pins = pins == null ? index.pins(before.group, before.pin.cid()) : pins;
                last = new Row(before.group, pins.next());
                return last;
            }
            closePins();
            PinGroups.Group group = groups.next();
            if (group == null) {
                return null;
            }
            pins = wanted.test(group) ? index.pins(group.key(), null) : Cursor.empty();
            last = new Row(group.key(), pins.next());
            return last;
        }

        private void closePins() {
            if (pins != null) {
                pins.close();
            }
        }

        @Override
        public void close() {
            closePins();
            groups.close();
        }
    }
}
