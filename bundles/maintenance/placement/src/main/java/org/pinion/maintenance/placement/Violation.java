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
package org.pinion.maintenance.placement;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;

/**
 * How the allocations of a pin break its rules.
 *
 * @param kind what is wrong
 * @param holder the peer whose copy is misplaced; null for invalid rules
 * @param reason words that follow the holder's name, or what is wrong with the rules
 */
record Violation(Kind kind, @Nullable PeerId holder, String reason) {
    enum Kind {
        /** A holder is excluded or lacks a required tag. */
        FORBIDDEN,
        /** A group has at least two copies more than another one that could take a copy. */
        UNEVEN,
        /** The stored rules cannot be read. */
        INVALID;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    String describe(PeerTags directory) {
        return holder == null ? "its rules are invalid: " + reason : directory.name(holder) + " " + reason;
    }
}
