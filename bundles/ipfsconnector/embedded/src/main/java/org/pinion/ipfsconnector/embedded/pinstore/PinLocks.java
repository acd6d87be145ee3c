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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Striped locks that serialize the changes of each pin. A thread takes several stripes only in one call, and in order. */
final class PinLocks {
    static final int STRIPES = 64;

    private final Lock[] stripes = new Lock[STRIPES];
    private volatile boolean closed;

    PinLocks() {
        Arrays.setAll(stripes, index -> new ReentrantLock());
    }

    static int stripeOf(Cid cid) {
        return Math.floorMod(cid.hashCode(), STRIPES);
    }

    <T> T call(Cid cid, Supplier<T> action) {
        Lock stripe = stripes[stripeOf(cid)];
        stripe.lock();
        try {
            return action.get();
        } finally {
            stripe.unlock();
        }
    }

    <T> T call(BitSet needed, Supplier<T> action) {
        needed.stream().forEach(index -> stripes[index].lock());
        try {
            return action.get();
        } finally {
            needed.stream().forEach(index -> stripes[index].unlock());
        }
    }

    /** Runs an action while no pin can change. */
    <T> T callExclusively(Supplier<T> action) {
        BitSet all = new BitSet(STRIPES);
        all.set(0, STRIPES);
        return call(all, action);
    }

    /** Waits for running changes, after which {@link #checkOpen} fails. */
    void close() {
        callExclusively(() -> closed = true);
    }

    void checkOpen() {
        if (closed) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the IPFS node was stopped while it changed a pin; try again");
        }
    }
}
