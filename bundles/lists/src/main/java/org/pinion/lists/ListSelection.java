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
 * Which CIDs of a list are wanted.
 *
 * @param fields the chosen fields: column headings, column numbers if there are no headings, or JSON keys from the top joined by
 *     dots, of which {@code *} stands for any one; empty for those that the format or a heading names
 * @param allFields whether every field is chosen
 * @param partial whether a list is accepted although it says that it is a part of an export
 * @param cautious whether the CIDs of maps and of tables without headings are left out until they are chosen, as an unpin requires
 */
public record ListSelection(List<String> fields, boolean allFields, boolean partial, boolean cautious) {
    /** Copies the fields. */
    public ListSelection {
        fields = List.copyOf(fields);
    }
}
