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
package org.pinion.common.migration;

import java.util.function.Consumer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** Brings a datastore to the current format by running the {@link Step}s that it lacks. The calls block on the disk. */
public final class Migrations {
    /** The number of the last step, which is the format of every store that is in use. */
    public static final int LAST = Step.FIRST + Step.values().length - 1;

    static final SingleRow<String> FORMAT =
            SingleRow.source(Space.META, "store/format", ColumnCodec.TEXT, "the number of the last finished migration");

    private Migrations() {}

    /**
     * Returns the format of a store, and changes nothing.
     *
     * @param where the store's folder or name, for messages
     * @throws ClusterException {@code STORAGE} if a newer program wrote the store
     */
    public static int formatOf(Datastore store, Object where) {
        String found = FORMAT.getOr(store, "1");
        if (!found.matches("[1-9]\\d{0,8}") || Integer.parseInt(found) > LAST) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "the datastore in " + where + " has format " + found + " and was written by a newer version of this"
                            + " program, which knows formats up to " + LAST
                            + ": start that version again, or move the folder away and fetch the pins from other"
                            + " peers");
        }
        return Integer.parseInt(found);
    }

    /**
     * Runs the missing steps. Nobody else may use the store meanwhile. After a failure or a crash, another call continues.
     *
     * @param where the store's folder or name, for messages
     * @param progress gets a line for people at the start of each step, and during long ones
     * @throws ClusterException {@code STORAGE} if a newer program wrote the store, or a step fails, as on a full disk
     */
    public static void run(Datastore store, Object where, Consumer<String> progress) {
        int format = formatOf(store, where);
        if (format == LAST) {
            return;
        }
        if (isEmpty(store)) {
            store.write(new WriteBatch(Purpose.MAKING_ROOM).put(FORMAT, Integer.toString(LAST)), Durability.LATER);
            return;
        }
        for (Step step : Step.values()) {
            if (step.number() > format) {
                Rewriter rows = new Rewriter(
                        store, where, step.description() + " (format " + step.number() + " of " + LAST + ")", progress);
                rows.run(() -> {
                    step.apply(rows);
                    rows.batch().put(FORMAT, Integer.toString(step.number()));
                });
            }
        }
    }

    /** No step changes blocks, so they do not count. */
    private static boolean isEmpty(Datastore store) {
        for (Space space : Space.values()) {
            try {
                if (space != Space.BLOCKS
                        && !store.scan(space, new byte[0], null).take(1).isEmpty()) {
                    return false;
                }
            } catch (CorruptDataException unreadableRow) {
                return false;
            }
        }
        return true;
    }
}
