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
package org.pinion.spi.consensus.internal;

import org.pinion.spi.Pin;

/**
 * A change of the pin set that depends on what was read.
 *
 * @param read what the change was derived from
 * @param pin the new version, or the stored one for {@link Intent#REMOVE}
 * @param intent decides what becomes of the change if it turns out to be concurrent with another
 */
public record PinWrite(PinVersions read, Pin pin, Intent intent) {
    /** Why a pin is written. */
    public enum Intent {
        /** The operator states new terms. It survives a concurrent removal. */
        OPERATOR,
        /** Another owner is added, and the operator's terms are copied. It survives a concurrent removal. */
        OWNER,
        /** The pin is adjusted to owners that it had already. A concurrent removal wins. */
        ADJUST,
        /** As {@link #ADJUST}, for the allocations alone. It depends only on the stored version, and leaves concurrent ones unresolved. */
        MOVE,
        /** The pin is removed. */
        REMOVE
    }
}
