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
package org.pinion.consensus.common;

import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;
import org.pinion.spi.records.DerivedPin;

/**
 * A change of the pin set.
 *
 * @param pin how the pin is now, or was before it was removed
 * @param pinned false = removed
 * @param conflicted true if this only reports that the pin has concurrent versions
 * @param derived the same change if it has come with the records of its owner
 */
public record PinChange(
        Pin pin,
        boolean pinned,
        boolean conflicted,
        @Nullable DerivedPin derived) {
    /** A change that has come by itself. */
    public PinChange(Pin pin, boolean pinned, boolean conflicted) {
        this(pin, pinned, conflicted, null);
    }

    /** A pin was stored or removed. */
    public PinChange(Pin pin, boolean pinned) {
        this(pin, pinned, false);
    }

    /** This change as a {@link DerivedPin}. */
    public PinChange asDerived(long receipt) {
        return new PinChange(pin, pinned, false, new DerivedPin(pin, !pinned, receipt));
    }
}
