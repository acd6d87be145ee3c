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
package org.pinion.cluster.status;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.internal.GroupScans;

/** Selects pins by their holders, from the pin set's index if it has one. Thread-safe; blocks on the disk. */
public final class PinsByHolder {
    /** Each group takes a seek. With more of them, matches are frequent enough in the pin set itself. */
    private static final int MAX_GROUPS = 512;

    private final Part<PinState> state;
    private final Part<PinGroups> groups;

    public PinsByHolder(LocalPeer peer) {
        state = peer.part(PinState.class);
        groups = peer.part(PinGroups.class);
    }

    /** Lists at least the pins of the wanted groups, in the order of their CIDs, behind a CID or from the start if it is null. */
    public Cursor<Pin> list(Predicate<PinGroups.Key> wanted, @Nullable Cid after) {
        PinGroups index = index();
        List<PinGroups.Key> keys = index == null
                ? List.of()
                : index.groups(null).map(PinGroups.Group::key).filter(wanted).take(MAX_GROUPS + 1);
        if (index == null || keys.size() > MAX_GROUPS) {
            return state.get().list(after);
        }
        return GroupScans.merged(index, keys, after);
    }

    /** Those of the peers that may have to hold a pin, given those that count for the pins which go everywhere. */
    public Set<PeerId> holders(Collection<PeerId> peers, Collection<PeerId> everywhere) {
        Set<PeerId> found = new LinkedHashSet<>(peers);
        PinGroups index = index();
        if (index != null) {
            Set<PeerId> all = new HashSet<>();
            index.groups(null)
                    .map(PinGroups.Group::key)
                    .forEach(key -> all.addAll(key.isEverywhere() ? everywhere : key.holders()));
            found.retainAll(all);
        }
        return found;
    }

    /** Whether the pin set has an index by holder that can be read. */
    public boolean isIndexed() {
        return index() != null;
    }

    private @Nullable PinGroups index() {
        PinGroups index = groups.now();
        try {
            if (index != null) {
                index.groups(null).take(1);
            }
            return index;
        } catch (ClusterException unavailable) {
            return null;
        }
    }
}
