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

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/** Copies the rows of a damaged store that are readable and safe to use. Not for several threads. */
public final class Salvage {
    /** For people: how to go on with a store that has no pin set. */
    public static final String WITHOUT_PIN_SET = "the peer gets the pin set from the other peers (under Raft, start it"
            + " with --bootstrap); a peer without others needs \"state import\" of a backup";

    /** A part of the pin set would pass for the whole, and the peer would unpin the rest. */
    private static final Set<Space> PIN_SET = EnumSet.of(Space.META, Space.PINS, Space.ELEMENTS);

    private static final Set<Space> CONTENT = EnumSet.of(Space.BLOCKS, Space.NODE);
    private static final byte[] START = {};
    /** The rows of {@code META} that belong to the store itself. */
    private static final byte[] OWN = "store/".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] OWN_END = "store0".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] INDEX_VERSION = "state/indexes".getBytes(StandardCharsets.US_ASCII);
    /** The range of the rows of {@code NODE} without which the embedded node rebuilds the index of its pins. */
    private static final byte[] NODE_INDEX_STATE = {'m'};

    private static final byte[] AFTER_NODE_INDEX_STATE = {'m', 1};

    private static final int BATCH_BYTES = 1 << 20;

    private final Datastore source;
    private final Set<Space> incomplete = EnumSet.noneOf(Space.class);
    private boolean ownRowsIncomplete;

    /**
     * Reads the whole source to find corrupt rows.
     *
     * @param incomplete the spaces that are known to lack rows although a scan may not show it
     */
    public Salvage(Datastore source, Set<Space> incomplete) {
        this.source = source;
        this.incomplete.addAll(incomplete);
        for (Space space : Space.values()) {
            if (!readComponentRows(space, row -> {})) {
                this.incomplete.add(space);
            }
        }
        ownRowsIncomplete = !read(Space.META, OWN, OWN_END, row -> {});
    }

    /** Whether every row can be read. */
    public boolean isIntact() {
        return incomplete.isEmpty() && !ownRowsIncomplete;
    }

    /** Whether all rows are readable that say where a block is and whether a pin needs it. */
    public boolean knowsAllBlocks() {
        return !ownRowsIncomplete && !incomplete.contains(Space.NODE);
    }

    /**
     * Copies the rows into an empty store and syncs it. An incomplete pin set is left out with all consensus data. Every
     * block becomes one of the {@link RecoveredBlocks}, because any loss, even that of the last writes, can have taken its pin.
     *
     * @return one line for people about each loss
     */
    public List<String> copyTo(Datastore target) {
        boolean keepsPinSet = Collections.disjoint(incomplete, PIN_SET);
        Copier own = new Copier(target, Space.META);
        read(Space.META, OWN, OWN_END, own);
        own.flush();
        List<String> losses = new ArrayList<>();
        for (Space space : Space.values()) {
            // The tracker rebuilds its rows only when all of them are missing.
            boolean partialTracker = space == Space.TRACKER && incomplete.contains(space);
            Copier copier = new Copier(target, space);
            if (CONTENT.contains(space) || (keepsPinSet && !partialTracker)) {
                readComponentRows(space, copier);
                copier.flush();
            }
            if (incomplete.contains(space) && (keepsPinSet || CONTENT.contains(space))) {
                losses.add(space + " is incomplete; " + copier.rows + " rows were kept");
            }
        }
        if (incomplete.contains(Space.NODE)) {
            target.write(
                    new WriteBatch().deleteRange(Space.NODE, NODE_INDEX_STATE, AFTER_NODE_INDEX_STATE),
                    Durability.UNLOGGED);
        }
        if (ownRowsIncomplete) {
            losses.add("the store's own rows, such as the index of packed blocks, are incomplete");
        }
        if (!keepsPinSet) {
            losses.add("the pin set is incomplete and was left out: " + WITHOUT_PIN_SET);
        }
        // The next start rebuilds the indexes, which tells every component that its derived rows may be incomplete.
        target.write(new WriteBatch().delete(Space.META, INDEX_VERSION), Durability.UNLOGGED);
        target.sync();
        return losses;
    }

    private boolean readComponentRows(Space space, Consumer<Row> reader) {
        if (space != Space.META) {
            return read(space, START, null, reader);
        }
        boolean before = read(space, START, OWN, reader);
        return read(space, OWN_END, null, reader) && before;
    }

    /** Returns whether all rows of the range were readable. */
    private boolean read(Space space, byte[] from, byte @Nullable [] to, Consumer<Row> reader) {
        boolean complete = true;
        try (Cursor<Row> rows = source.scan(space, from, to)) {
            while (true) {
                try {
                    Row row = rows.next();
                    if (row == null) {
                        return complete;
                    }
                    reader.accept(row);
                } catch (CorruptDataException e) {
                    complete = false;
                }
            }
        } catch (CorruptDataException wholeSpace) {
            return false;
        }
    }

    private static final class Copier implements Consumer<Row> {
        private final Datastore target;
        private final Space space;
        private WriteBatch batch = new WriteBatch();
        private long rows;

        Copier(Datastore target, Space space) {
            this.target = target;
            this.space = space;
        }

        @Override
        public void accept(Row row) {
            rows++;
            if (space == Space.BLOCKS) {
                batch.mark(RecoveredBlocks.KEYS, row.key());
            }
            if (batch.put(space, row.key(), row.value()).bytes() >= BATCH_BYTES) {
                flush();
            }
        }

        void flush() {
            target.write(batch, Durability.UNLOGGED);
            batch = new WriteBatch();
        }
    }
}
