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

/**
 * A reference at its place in a list, before the {@link ItemSelector} has decided about it.
 *
 * @param field the heading or number of its column, or its JSON keys from the top
 * @param record the options of its row
 */
record Finding(long line, List<String> field, ListedReference reference, ListRecord record, Role role) {
    /** What the list says about a reference. */
    enum Role {
        /** The format or a heading says that it is an item. */
        LISTED,
        /** An entry of a map, or the only CID in a row without headings. It is pinned, but unpinned only if it is chosen. */
        UNLABELLED,
        /** The CID of a record under an unknown key. It is used only if that key or its own field is chosen. */
        UNKNOWN_RECORD,
        /** Any other reference. It is used only if its field is chosen. */
        EXTRA
    }

    Finding as(Role other) {
        return new Finding(line, field, reference, record, other);
    }
}
