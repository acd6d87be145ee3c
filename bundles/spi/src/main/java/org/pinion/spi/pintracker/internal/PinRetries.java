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
package org.pinion.spi.pintracker.internal;

import org.pinion.spi.pintracker.PinTracker;

/** A {@link PinTracker} that also implements this tries failed pins again by itself. Any thread; returns at once. */
public interface PinRetries {
    /** The IPFS node met that of another member, which may have what could not be fetched: that is tried again soon. */
    void nodeCame();
}
