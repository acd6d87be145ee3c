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
package org.pinion.pintracker.common;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;

/**
 * Which pins are this peer's to hold: those that were given to it, and all or a share of those that every peer holds. Each
 * peer ranks these by a hash of its own, so that the shares of many peers cover all of them evenly. Any thread.
 */
final class Duty {
    /** The highest rank, as unsigned. */
    static final long ALL = -1;

    private final PeerId self;
    private volatile long highest = ALL;

    Duty(PeerId self) {
        this.self = self;
    }

    PeerId self() {
        return self;
    }

    /** Whether only others are to hold a pin. */
    boolean isElsewhere(Pin pin) {
        return pin.isRemote(self)
                || highest != ALL && pin.isEverywhere() && Long.compareUnsigned(rank(pin.cid()), highest) > 0;
    }

    /** Up to which rank pins are held that every peer holds; unsigned. */
    long highest() {
        return highest;
    }

    /** Holds more or fewer of them. */
    void highest(long rank) {
        highest = rank;
    }

    /** Where a CID stands for this peer; unsigned. */
    long rank(Cid cid) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(self.bytes());
            return ByteBuffer.wrap(digest.digest(cid.multihash().bytes())).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
