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
package org.pinion.access.links;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.AgreedTime;

/** The agreed time, so that a peer whose clock is behind serves no expired link, and one whose clock is ahead prunes no valid one. Any thread. */
final class LinkClock {
    private final InstantSource clock;
    private final Part<AgreedTime> agreed;

    LinkClock(InstantSource clock, Parts parts) {
        this.clock = clock;
        agreed = parts.of(AgreedTime.class);
    }

    Optional<AgreedTime.Medians> read() {
        return agreed.get().medians();
    }

    /** For a decision that grants access. */
    AgreedTime.Medians require() {
        return read().orElseThrow(() -> new ClusterException(
                ErrorCode.UNAVAILABLE,
                "this peer has heard no other member since it started or its clock was set, so it cannot tell whether a"
                        + " link has ended; try again later, or at another peer"));
    }

    /** The time for lists, which have to work at a peer that is cut off. */
    Instant estimate() {
        return read().map(AgreedTime.Medians::later).orElseGet(clock::instant);
    }
}
