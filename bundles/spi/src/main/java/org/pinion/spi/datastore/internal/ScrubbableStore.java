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

import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;

/** A {@link Datastore} that also implements this keeps its cache from hiding damaged files from a scrub. Any thread. */
public interface ScrubbableStore {
    /**
     * Empties the cache, or verifies the files beneath it. Each call of the cursor blocks for one part of that work and
     * returns the bytes that it has read, so that the caller can pace it. The cursor throws a
     * {@link CorruptDataException} for a damaged file, and continues with the next one.
     */
    Cursor<Long> beginScrub();
}
