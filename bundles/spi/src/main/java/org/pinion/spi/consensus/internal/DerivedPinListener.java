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

import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.records.DerivedPin;

/**
 * A {@link PinsetListener} also implements this if it treats the {@link DerivedPin}s apart from other changes. One that comes in a snapshot, or
 * whose removal is deferred, counts as any other.
 */
public interface DerivedPinListener {
    /** Called in place of {@link PinsetListener#pinned} or {@link PinsetListener#unpinned}, under their rules. */
    void derived(DerivedPin change);
}
