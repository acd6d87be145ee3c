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
package org.pinion.toolkit.job;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.PinGroups;
import org.pinion.spi.state.PinState;

/** Reads the pin set through its {@linkplain PinGroups index by holder}. Any thread; blocks on the disk. */
public final class GroupScans {
    private static final Cid NO_CONTENT = Cid.v1(Cid.RAW, Multihash.identity(new byte[0]));
    /** Each batch in the order of CIDs reads all groups. With more than these, filtering the pin set is cheaper. */
    private static final int MAX_MERGED = 16_384;

    private final Parts parts;
    private final Executors executors;
    private final Part<PinGroups> index;
    private final Part<PinState> state;

    /** Its scans share the peer's time budget. */
    public GroupScans(Parts parts, Executors executors) {
        this.parts = parts;
        this.executors = executors;
        index = parts.of(PinGroups.class);
        state = parts.of(PinState.class);
    }

    /** A new scan of the groups, which reads no pins. */
    public Scan<PinGroups.Key, PinGroups.Group> groups() {
        return new Scan<>(parts, executors, after -> index.get().groups(after), PinGroups.Group::key);
    }

    /** A pin with the holders, replication factors and placement rules of a group. Its CID has no meaning. */
    public Pin template(PinGroups.Key group) {
        PinOptions.Builder options = PinOptions.builder().replication(group.replicationMin(), group.replicationMax());
        if (group.rules() != 0) {
            first(group, 1).forEach(pin -> options.metadata(pin.options().metadata()));
        }
        return Pin.of(NO_CONTENT, options.build()).withAllocations(group.holders());
    }

    /** The first pins of a group, at most {@code max}. */
    public List<Pin> first(PinGroups.Key group, int max) {
        return index.get().pins(group, null).take(max);
    }

    /** A new scan of the pins of some groups. {@code wanted} is asked when the scan reaches a group. */
    public GroupScan pins(Predicate<PinGroups.Group> wanted) {
        return new GroupScan(parts, executors, wanted);
    }

    /**
     * A new scan of the pins of some groups in the order of their CIDs. It is slower than {@link #pins}, but passes no pin twice.
     * If there are very many groups, it also passes all other pins.
     */
    public Scan<Cid, Pin> pinsByCid(Predicate<PinGroups.Key> wanted) {
        AtomicBoolean tooMany = new AtomicBoolean();
        Scan.Source<Cid, Pin> source = after -> {
            List<PinGroups.Group> groups =
                    tooMany.get() ? List.of() : index.get().groups(null).take(MAX_MERGED + 1);
            if (tooMany.get() || groups.size() > MAX_MERGED) {
                tooMany.set(true);
                return state.get().list(after);
            }
            Merge merge = new Merge(index.get());
            groups.stream().map(PinGroups.Group::key).filter(wanted).forEach(group -> merge.read(group, after));
            return merge;
        };
        return new Scan<>(parts, executors, source, Pin::cid);
    }

    /** Keeps the next pin of each group instead of an open cursor. */
    private static final class Merge implements Cursor<Pin> {
        private record Head(PinGroups.Key group, Pin pin) {}

        private final PinGroups index;
        private final Queue<Head> heads = new PriorityQueue<>(Comparator.comparing((Head head) -> head.pin.cid()));

        Merge(PinGroups index) {
            this.index = index;
        }

        void read(PinGroups.Key group, @Nullable Cid after) {
            index.pins(group, after).take(1).forEach(pin -> heads.add(new Head(group, pin)));
        }

        @Override
        public @Nullable Pin next() {
            Head first = heads.peek();
            if (first == null) {
                return null;
            }
            // A pin that has just changed its group can be the head of both.
            while (!heads.isEmpty() && heads.element().pin.cid().equals(first.pin.cid())) {
                read(heads.remove().group, first.pin.cid());
            }
            return first.pin;
        }

        @Override
        public void close() {}
    }
}
