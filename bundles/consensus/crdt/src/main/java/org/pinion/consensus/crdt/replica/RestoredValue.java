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
package org.pinion.consensus.crdt.replica;

import org.pinion.spi.Pin;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.state.internal.PinCodec;

/** Combines the last accepted value of a pin with a later void put, which may be a member's that a removed peer has passed on. Pure. */
final class RestoredValue {
    private RestoredValue() {}

    /**
     * The accepted pin, with the operator as a further owner if only the void put has that. The other owners have records, from which they
     * claim the pin again, but the operator's claim exists only in the pin.
     */
    static byte[] of(byte[] accepted, byte[] voidPut, PinCodec codec) {
        Pin pin;
        Pin added;
        try {
            pin = codec.decode(accepted);
            added = OwnerMarks.of(codec.decode(voidPut)).operators();
        } catch (IllegalArgumentException unreadable) {
            return accepted;
        }
        OwnerMarks marks = OwnerMarks.of(pin);
        if (added == null || marks.operators() != null) {
            return accepted;
        }
        // The review of the owners then raises the pin's terms to the operator's.
        return codec.encode(new OwnerMarks(marks.listed(), added, marks.restored())
                .applyTo(pin, owners -> PinTerms.of(pin.options()), owner -> OwnerMarks.queueOf(pin)));
    }
}
