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
package org.pinion.spi.capacity;

import org.pinion.spi.Pin;

/** For the adder and the connectors, which count the bytes of a pin as they pass. Any thread. */
public interface SizeRecorder {
    /** The limit for content that is being added. Never blocks. */
    SizeLimit limit();

    /**
     * The limit for a pin that the IPFS node does not hold yet. A pin of which the cluster has had a complete copy has none, so
     * that it can always be repaired. May block on the disk.
     */
    SizeLimit limit(Pin pin);

    /**
     * Records the {@link PinSize} of a complete pin. It is dropped if the pin is not in the pin set. Never blocks.
     *
     * @param bytes not negative
     */
    void measured(Pin pin, long bytes);

    /** The share of the capacity beyond which this peer fetches no pin that is on every peer; 0 for no mark. Never blocks. */
    default int highWaterPercent() {
        return 0;
    }

    /** Whether the stored bytes had reached that mark when they were last measured. Never blocks. */
    default boolean isAtHighWater() {
        return false;
    }
}
