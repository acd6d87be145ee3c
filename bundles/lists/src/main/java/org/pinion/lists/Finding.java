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
package org.pinion.lists;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reference at its place in a list, before the {@link ItemSelector} has decided about it.
 *
 * @param field the heading or number of its column, or its JSON keys from the top
 * @param record the options of its row
 */
record Finding(long line, List<String> field, ListedReference reference, ListRecord record, Role role) {
    /** How certain it is that the list means a reference. */
    enum Role {
        /** The format or a heading says that it is an item. */
        LISTED,
        /** Probably an item: it is pinned by default, but unpinned only by choice. */
        GUESSED,
        /** Possibly an item, so the user has to choose. */
        EXTRA,
        /** A part of the name or metadata of a pin, in a format that is known to describe pins. */
        DESCRIPTION,
        /** A peer ID, or the row's own CID once more. */
        REDUNDANT
    }

    Finding as(Role other) {
        return new Finding(line, field, reference, record, other);
    }

    Finding with(ListRecord other) {
        return new Finding(line, field, reference, other, role);
    }

    /**
     * This finding as a further one of a row.
     *
     * @param own the row's own CID
     * @param heading the meaning of the row's column or key under which this was found
     * @param describesPin whether the row is a pin as a cluster or an IPFS node lists it
     */
    Finding beside(ListedReference own, ListField.@Nullable Heading heading, boolean describesPin) {
        ListField meaning = heading == null ? null : heading.field();
        if (own.covers(reference) || (meaning != null && meaning.holdsIds())) {
            return as(Role.REDUNDANT);
        }
        boolean describes = describesPin
                && (meaning == ListField.NAME || meaning == ListField.METADATA || meaning == ListField.TYPE);
        return as(describes ? Role.DESCRIPTION : Role.EXTRA);
    }
}
