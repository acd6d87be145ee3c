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
package org.pinion.spi.state;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;

/**
 * The index of the pin set by holder. Pins with the same allocations and replication factors form a group, so the effect of a lost
 * peer can be counted without reading a pin. Meta pins have no content and are in no group. Thread-safe; may block on the disk.
 */
@ProviderType
public interface PinGroups {
    /** The groups that have pins, in a fixed order, behind a key or from the start if it is null. */
    Cursor<Group> groups(@Nullable Key after);

    /** The pins of a group in the order of their CIDs, behind a CID or from the start if it is null. */
    Cursor<Pin> pins(Key group, @Nullable Cid after);

    /**
     * What the pins of a group have in common.
     *
     * @param holders their allocations, sorted; empty for pins on every peer
     * @param replicationMin as in their options
     * @param replicationMax as in their options
     */
    record Key(List<PeerId> holders, int replicationMin, int replicationMax) {}

    /**
     * The totals of a group.
     *
     * @param key identifies the group
     * @param pins how many it has
     * @param digest the wrapping sum of a hash of each CID, which is the same on every peer; digests of groups can be added
     */
    record Group(Key key, long pins, long digest) {}
}
