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
package org.pinion.spi.cluster;

import java.io.InputStream;
import java.util.List;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.NotRestored;

/** Puts saved pins back into the shared pin set while the peer runs, by agreement of the cluster. Any thread. */
public interface PinsetImport {
    /**
     * Begins an import. Reading the cursor does the work: the whole text is read and checked before the first change. Each
     * value tells how far it is, about once a second, and the last one how it ended. Closing the cursor earlier leaves what
     * was done so far.
     *
     * <p>The cursor fails with {@code BAD_REQUEST} if the text holds a line that is no pin, or no pins at all: then nothing
     * was changed. A later failure says how much was; the same import goes on from there.
     *
     * @param pins what {@link org.pinion.spi.state.internal.PinText} reads; left open
     */
    Cursor<Progress> start(InputStream pins, Wishes wishes);

    /**
     * What an import does.
     *
     * @param replace remove pins that are not among the imported ones
     * @param partial leave out lines that are no pins
     * @param dryRun count only
     */
    record Wishes(boolean replace, boolean partial, boolean dryRun) {}

    /**
     * How far an import is. A dry run counts what would be done.
     *
     * @param added pins that were not there
     * @param changed pins that were there and different
     * @param unchanged pins that were there as they are
     * @param removed pins that are not among the imported ones
     * @param expired pins whose end has passed: they are not imported
     * @param leftOut lines that are no pins
     * @param reasons why, for the first hundred of them
     * @param done whether this is the result
     * @param notRestored the keys, versions and requests that have not returned, since the previous value
     */
    record Progress(
            long added,
            long changed,
            long unchanged,
            long removed,
            long expired,
            long leftOut,
            List<String> reasons,
            boolean done,
            List<NotRestored> notRestored) {
        /** Copies the lists. */
        public Progress {
            reasons = List.copyOf(reasons);
            notRestored = List.copyOf(notRestored);
        }

        /** A value that names nothing as not restored. */
        public Progress(
                long added,
                long changed,
                long unchanged,
                long removed,
                long expired,
                long leftOut,
                List<String> reasons,
                boolean done) {
            this(added, changed, unchanged, removed, expired, leftOut, reasons, done, List.of());
        }
    }
}
