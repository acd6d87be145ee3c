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
package org.pinion.toolkit.internal;

import java.time.Instant;
import java.util.Optional;

/** The time on which the members agree, which one wrong clock neither advances nor delays. Any thread that may block on the disk. */
public interface AgreedTime {
    /**
     * The median of this peer's clock and those of the members that it hears. While it hears none, their last measured offsets count.
     *
     * @return empty if there are other members, and this peer has heard none since it started or its clock was set
     */
    Optional<Medians> medians();

    /** The two medians, which differ only for an even number of clocks. Each decision takes the one that errs on its safe side. */
    record Medians(Instant earlier, Instant later) {}
}
