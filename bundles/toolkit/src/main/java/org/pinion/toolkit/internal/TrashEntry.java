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

import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;

/**
 * A removed pin in this peer's trash.
 *
 * @param pin the pin as it was before its removal
 * @param unpinnedMillis the wall clock when this peer learned of the unpin, in milliseconds since the epoch; only for display
 *     and selection
 * @param uptimeMillis the {@link TrashStore#uptimeMillis} at that moment, by which the entry expires
 * @param bytes the size of one copy; negative if unknown
 */
public record TrashEntry(Pin pin, long unpinnedMillis, long uptimeMillis, long bytes) {
    /** The CID of its pin. */
    public Cid cid() {
        return pin.cid();
    }

    /** Whether a user can pin and unpin it. Shards and cluster DAGs are parts of their meta pin, and an owner can mark others. */
    public boolean isWhole() {
        return pin.type() != PinType.SHARD
                && pin.type() != PinType.CLUSTER_DAG
                && !pin.options().metadata().containsKey(PinOwner.PART_KEY);
    }

    /** Whether a pin stands for its root block alone. */
    public static boolean isDirect(Pin pin) {
        return pin.type() == PinType.DATA && pin.maxDepth() == 0;
    }

    /** Whether one pin of a CID has all the content of another. */
    public static boolean covers(Pin one, Pin other) {
        return !isDirect(one) || isDirect(other);
    }

    /** Whether a later pin of the CID can take the place of this one. A user's cannot take the operator's, because the user may erase it. */
    private boolean yieldsTo(Pin later) {
        return covers(later, pin)
                && (!covers(pin, later)
                        || OwnerMarks.of(later).operators() != null
                        || OwnerMarks.of(pin).operators() == null);
    }

    /** Whether a live pin ends this entry. A peer's copy stays in the trash beside a pin on other peers, which may have a shorter retention or no trash. */
    boolean endsWith(Pin live, PeerId self) {
        return yieldsTo(live) && (!live.isRemote(self) || pin.isRemote(self));
    }

    /** The one entry that keeps all that this and a later one keep, for as long as either does. */
    TrashEntry merge(TrashEntry later) {
        TrashEntry kept = yieldsTo(later.pin) ? later : this;
        return new TrashEntry(kept.pin, kept.unpinnedMillis, Math.max(uptimeMillis, later.uptimeMillis), kept.bytes);
    }
}
