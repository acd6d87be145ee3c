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

import java.nio.file.Path;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/**
 * Which form the rows of a store have. Format 1 has no row that says so; a later one, which programs that know only format 1
 * could not read, says its number in {@code META}, under {@code store/format}, as text.
 */
public final class StoreFormat {
    /** The last one that every store of this program knows. */
    public static final int LAST = 1;

    private static final SingleRow<String> FORMAT = SingleRow.source(
            Space.META, "store/format", ColumnCodec.TEXT, "the number of the format, unless that is 1");

    private StoreFormat() {}

    /**
     * Refuses a store of a later program; nothing was changed in it then.
     *
     * @param path where it is, for the message
     * @throws ClusterException {@code STORAGE} that names the store, its format and what to do
     */
    public static void check(Datastore store, Path path) {
        check(store, path, LAST);
    }

    /** Stages that the store has that format from this batch on. */
    public static void mark(WriteBatch batch, int format) {
        batch.put(FORMAT, Integer.toString(format));
    }

    /** As {@link #check(Datastore, Path)}, for a store that knows the formats up to {@code last}. */
    public static void check(Datastore store, Path path, int last) {
        String found = FORMAT.getOr(store, "1");
        if (!found.matches("[1-9]\\d{0,8}") || Integer.parseInt(found) > last) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "the datastore in " + path + " has format " + found + " and was written by a newer version of this"
                            + " program, which knows formats up to " + last
                            + ": start that version again, or move the folder away and fetch the pins from other"
                            + " peers");
        }
    }
}
