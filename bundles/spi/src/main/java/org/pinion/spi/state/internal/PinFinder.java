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
package org.pinion.spi.state.internal;

import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;

/** Searches and sorts the pin set. Blocks on the disk. Any thread. */
public interface PinFinder {
    /**
     * The pins that meet the conditions and match the text. Memory does not depend on the number of pins; a sorted list may read
     * the whole pin set for its first pins, and again for every few thousand more. A pin that changes its place meanwhile can be
     * missed or listed twice.
     *
     * @param after the list starts behind this place; null = at its start
     */
    Cursor<Pin> search(PinQuery query, SearchText text, PinOrder order, PinOrder.@Nullable Position after);
}
