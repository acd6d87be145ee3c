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
package org.pinion.names.common.store;

import org.pinion.spi.ClusterException;
import org.pinion.spi.owner.PinOwner;
import org.pinion.toolkit.table.Table;

/** What distinguishes one set of names from another, such as sites from the names of pins. Immutable. */
public interface Namespace {
    /** The table of its records, whose codec is {@link NameStore#CODEC}. */
    Table<NameRow> table();

    /** The kind of owner that the versions of a name are. */
    String ownerKind(String name);

    /** Why an operator cannot unpin a version or an attempt, as in {@link PinOwner#protection}; empty if an unpin ends it. */
    String protection(String name, boolean isAttempt);

    /** What the names begin with whose versions can count against a user's quota; empty if any name's can. */
    String prefixOf(String user);

    /** How many released versions, and how many failed attempts, the history of a name shows. */
    int historyLength();

    /** Throws a {@link ClusterException} if the store is too large for one more name. */
    void checkCapacity(NameStore store);
}
