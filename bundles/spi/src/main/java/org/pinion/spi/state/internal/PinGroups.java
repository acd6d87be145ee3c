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
package org.pinion.spi.state.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.PlacementRules;

/**
 * The index of the pin set by holder. Pins with the same allocations, replication factors and placement rules form a group, so the effect of a lost
 * peer can be counted without reading a pin. Meta pins have no content and are in no group. Thread-safe; may block on the disk.
 * The groups are never partial.
 */
public interface PinGroups {
    /** The groups that have pins, in a fixed order, behind a key or from the start if it is null. */
    Cursor<Group> groups(@Nullable Key after);

    /** The pins of a group in the order of their CIDs, behind a CID or from the start if it is null. */
    Cursor<Pin> pins(Key group, @Nullable Cid after);

    /**
     * What a CID adds to a digest: 64-bit FNV-1a of its bytes, mixed by the finalizer of SplitMix64. Digests are stored and sent, so this
     * never changes. It detects accidental differences only.
     */
    static long hash(Cid cid) {
        long hash = 0xcbf29ce484222325L;
        for (byte next : cid.bytes()) {
            hash = (hash ^ (next & 0xff)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
        hash = (hash ^ (hash >>> 27)) * 0x94d049bb133111ebL;
        return hash ^ (hash >>> 31);
    }

    /**
     * What the pins of a group have in common.
     *
     * @param holders their allocations, sorted; empty for pins on every peer
     * @param replicationMin as in their options
     * @param replicationMax as in their options
     * @param rules a hash of the placement rules in their metadata; 0 if they have none
     */
    record Key(List<PeerId> holders, int replicationMin, int replicationMax, long rules) {
        /** Sorts the holders and drops repeated ones. */
        public Key {
            holders = List.copyOf(holders.size() < 2 ? holders : new TreeSet<>(holders));
        }

        /** The group of a pin that is not a meta pin. */
        public static Key of(Pin pin) {
            long rules = 0;
            for (Map.Entry<String, String> entry : pin.options().metadata().entrySet()) {
                if (entry.getKey().startsWith(PlacementRules.METADATA_PREFIX)) {
                    byte[] rule = (entry.getKey() + '\0' + entry.getValue()).getBytes(StandardCharsets.UTF_8);
                    rules += ByteBuffer.wrap(Multihash.sha256(rule).digest()).getLong();
                }
            }
            return new Key(
                    pin.isEverywhere() ? List.of() : pin.allocations(),
                    pin.options().replicationMin(),
                    pin.options().replicationMax(),
                    rules);
        }

        /** Whether the pins belong on every peer. */
        public boolean isEverywhere() {
            return replicationMin == -1 && replicationMax == -1;
        }

        /** Whether a peer has to hold the pins. */
        public boolean isHeldBy(PeerId peer) {
            return isEverywhere() || holders.contains(peer);
        }
    }

    /**
     * The totals of a group.
     *
     * @param key identifies the group
     * @param pins how many it has
     * @param digest the wrapping sum of a hash of each CID, which is the same on every peer; digests of groups can be added
     */
    record Group(Key key, long pins, long digest) {}
}
