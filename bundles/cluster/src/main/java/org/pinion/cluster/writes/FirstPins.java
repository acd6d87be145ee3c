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
package org.pinion.cluster.writes;

import java.util.Optional;
import org.pinion.spi.Pin;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.records.DerivedPin;

/** Derives the pin of new content, for the commit of its owner. */
@FunctionalInterface
public interface FirstPins {
    /**
     * The pin with this owner alone. Blocks on the disk.
     *
     * @param content the CID, with its holders as allocations
     * @return empty if the pin has to follow the commit, for example because it exists
     */
    Optional<DerivedPin> firstPin(PinOwner owner, Pin content, long receipt);
}
