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
package org.pinion.spi.datastore.internal;

import java.util.List;
import org.pinion.spi.datastore.Datastore;

/** Looks through the rows that a component keeps, while the peer is down; found by {@code ServiceLoader}. */
public interface OfflineCheck {
    /** What is looked through, for people: {@code pins and indexes}. */
    String subject();

    /**
     * Looks through all of it.
     *
     * @param repair whether what can be made again from other rows is
     * @return what is wrong; empty = nothing
     */
    List<Finding> check(Datastore store, boolean repair);

    /**
     * Something that is wrong.
     *
     * @param text what it is, and what to do if it was not repaired
     * @param repaired whether it is right now
     */
    record Finding(String text, boolean repaired) {}
}
