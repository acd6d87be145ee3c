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
package org.pinion.spi.adder;

import org.pinion.spi.Pin;

/** Meters and pins the content of one add. Called on the adding thread; it may block, and fails the add by throwing. */
public interface AddTarget {
    /** A block of that many bytes is about to be stored. A block that occurs twice below one root is reported once. */
    void receive(int bytes);

    /**
     * Pins a root, or a part of sharded content; the parts come before their meta pin. Returns when the pin is durable.
     *
     * @param bytes the size of a root; -1 for a part, and if only the holders can measure it
     */
    void pin(Pin pin, long bytes);
}
