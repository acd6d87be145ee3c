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
package org.pinion.client;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;

/** One record of the response to a list of CIDs. */
public sealed interface ListResult {
    /**
     * An item that was pinned or unpinned, or would be in a dry run.
     *
     * @param line its line in the list, from 1
     * @param change {@code added}, {@code changed}, {@code unchanged} or {@code removed}
     * @param pin the pin
     */
    record Success(long line, String change, Pin pin) implements ListResult {}

    /**
     * A line that could not be read, or whose change was refused.
     *
     * @param line the line, from 1
     * @param cid its CID; null if it has none
     * @param error the reason
     */
    record Failure(long line, @Nullable Cid cid, ApiException error) implements ListResult {}

    /**
     * The counts so far. A complete response ends with one that is done.
     *
     * @param done whether the whole list has been processed
     * @param added new pins
     * @param changed existing pins that got other options
     * @param unchanged existing pins that already had the options
     * @param removed pins that were unpinned
     * @param skipped items that are not meant, such as indirect pins
     * @param failed the number of failures
     * @param notes what the peer guessed or ignored, for the user
     * @param details further counts
     */
    record Summary(
            boolean done,
            long added,
            long changed,
            long unchanged,
            long removed,
            long skipped,
            long failed,
            List<String> notes,
            Details details)
            implements ListResult {
        /** Copies the notes. */
        public Summary {
            notes = List.copyOf(notes);
        }

        /** A summary without details, in which every skipped item is an indirect pin. */
        public Summary(
                boolean done,
                long added,
                long changed,
                long unchanged,
                long removed,
                long skipped,
                long failed,
                List<String> notes) {
            this(
                    done,
                    added,
                    changed,
                    unchanged,
                    removed,
                    skipped,
                    failed,
                    notes,
                    new Details(0, false, 0, skipped == 0 ? Map.of() : Map.of("indirect", skipped), Map.of()));
        }
    }

    /**
     * Further counts of a summary.
     *
     * @param leftOut the failures that are CIDs in a field that has to be {@linkplain ListCalls.Selection chosen}
     * @param incomplete whether one failure is that the list lacks pages of an export
     * @param pathPins direct pins that were added or strengthened along listed paths
     * @param skipReasons the skipped items by reason: {@code indirect}, {@code unpinned} or {@code not chosen}
     * @param fields the number of CIDs in each of the first fields; empty until the list is done
     */
    record Details(
            long leftOut, boolean incomplete, long pathPins, Map<String, Long> skipReasons, Map<String, Long> fields) {
        /** Copies the maps in their order. */
        public Details {
            skipReasons = Collections.unmodifiableMap(new LinkedHashMap<>(skipReasons));
            fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
        }
    }
}
