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
package org.pinion.pintracker.common.share;

import java.nio.ByteBuffer;
import org.pinion.common.ByteArrays;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;

/**
 * Decides which pins this peer must hold: those allocated to it, and all or a share of those that are pinned
 * everywhere. Each peer ranks the latter by its own hash, so the shares of many peers cover them evenly. Thread-safe.
 */
public final class PinAssignment {
    /** The highest possible rank, as an unsigned number. */
    static final long ALL = -1;

    private final PeerId self;
    private volatile long highest = ALL;

    public PinAssignment(PeerId self) {
        this.self = self;
    }

    public PeerId self() {
        return self;
    }

    /** Whether a pin is assigned only to other peers. */
    public boolean isElsewhere(Pin pin) {
        return pin.isRemote(self)
                || highest != ALL && pin.isEverywhere() && Long.compareUnsigned(rank(pin.cid()), highest) > 0;
    }

    /** The highest unsigned rank up to which this peer holds pins that are pinned everywhere. */
    long highest() {
        return highest;
    }

    /** Sets the highest rank, which grows or shrinks the share. */
    public void highest(long rank) {
        highest = rank;
    }

    /** The unsigned rank of a CID for this peer. */
    long rank(Cid cid) {
        byte[] both = ByteArrays.concat(self.bytes(), cid.multihash().bytes());
        return ByteBuffer.wrap(Multihash.sha256(both).digest()).getLong();
    }

    /** Bytes that differ whenever the assignment does. */
    public byte[] encode() {
        byte[] id = self.bytes();
        return ByteBuffer.allocate(Long.BYTES + id.length)
                .putLong(highest)
                .put(id)
                .array();
    }
}
