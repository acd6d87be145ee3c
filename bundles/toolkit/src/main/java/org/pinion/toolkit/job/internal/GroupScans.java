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

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.common.SortedMerge;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;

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
            return merged(
                    index.get(),
                    groups.stream().map(PinGroups.Group::key).filter(wanted).toList(),
                    after);
        };
        return new Scan<>(parts, executors, source, Pin::cid);
    }

    /** The pins of some groups in the order of their CIDs, behind a CID or from the start. It keeps no cursor of a group open. */
    public static Cursor<Pin> merged(PinGroups index, List<PinGroups.Key> groups, @Nullable Cid after) {
        SortedMerge<Pin> pins = new SortedMerge<>(Comparator.comparing(Pin::cid));
        for (PinGroups.Key group : groups) {
            pins.add(() -> Cursors.paged(
                    last -> index.pins(group, last.map(Pin::cid).orElse(after)).take(1)));
        }
        return pins;
    }
}
