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

import java.nio.BufferUnderflowException;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.state.internal.PinGroups;

/** Compares the {@link GroupRows} with the pins by checksums, so that its memory does not depend on the number of groups. */
final class GroupsCheck {
    private final Datastore store;
    private long expected;

    GroupsCheck(Datastore store) {
        this.store = store;
    }

    void add(Pin pin) {
        PinGroups.Key group = GroupRows.groupOf(pin);
        if (group != null) {
            expected += checksum(GroupRows.id(group), 1, PinGroups.hash(pin.cid()));
        }
    }

    /** Whether the rows differ from the added pins. Groups that the peer has yet to build do not count. */
    boolean differs() {
        if (!Arrays.equals(StoredPins.INDEXES.get(store), StoredPins.THIS_INDEXES)) {
            return false;
        }
        LongAdder totals = new LongAdder();
        LongAdder members = new LongAdder();
        try {
            GroupRows.groups(store, null)
                    .forEach(group -> totals.add(checksum(GroupRows.id(group.key()), group.pins(), group.digest())));
            GroupRows.MEMBERS
                    .keysAfter(store, null)
                    .forEach(member -> members.add(checksum(member.getKey(), 1, PinGroups.hash(member.getValue()))));
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            return true;
        }
        return totals.sum() != expected || members.sum() != expected;
    }

    private static long checksum(long group, long pins, long digest) {
        return (group | 1) * (pins + digest);
    }
}
