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

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;

/**
 * What a peer knows of one pin.
 *
 * @param cid the pin's CID
 * @param stored the version in the pin set; null if there is none
 * @param all that version, and the concurrent ones that no later write has taken into account. The one with the operator's newest terms
 *     comes first. Empty if {@code stored} is null
 */
public record PinVersions(Cid cid, @Nullable Pin stored, List<Pin> all) {
    /** Copies the list. */
    public PinVersions {
        all = List.copyOf(all);
    }

    /** A pin without concurrent versions, or its absence. */
    public static PinVersions of(Cid cid, @Nullable Pin stored) {
        return new PinVersions(cid, stored, stored == null ? List.of() : List.of(stored));
    }
}
