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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.pinion.spi.datastore.Space;

/**
 * Converts the values of cluster records, with one function for each table that has had another format. Old values come from the
 * datastore, from backups, and from Raft's log and snapshots.
 *
 * <p>The functions are pure, so all members get the same bytes. They return a current or an unreadable value as it is.
 */
public final class RecordUpgrades {
    private static final String SITES = "names";
    private static final String NAMED_PINS = "pin-names";
    private static final String ACCESS_KEYS = "access-keys";

    /** The stored form of a record is its clock, its sequence number and its value. */
    private static final int HEAD_BYTES = 2 * Long.BYTES;

    private RecordUpgrades() {}

    /** Returns a record's value in the current format. */
    public static byte[] upgrade(String table, String key, byte[] value) {
        return switch (table) {
            case SITES, NAMED_PINS -> key.endsWith(" end") ? VersionEnds.upgrade(value) : value;
            case ACCESS_KEYS -> TypedPrefixes.upgradeAccessKey(value);
            default -> value;
        };
    }

    /** The clocks stay, because no member needs to hear of the change. */
    static void upgradeStored(Rewriter rows) {
        for (String table : List.of(SITES, NAMED_PINS, ACCESS_KEYS)) {
            String prefix = "records/v" + table + '\0';
            rows.forEach(Space.META, prefix, row -> {
                String key = new String(
                        row.key(), prefix.length(), row.key().length - prefix.length(), StandardCharsets.UTF_8);
                byte[] value = Arrays.copyOfRange(row.value(), HEAD_BYTES, row.value().length);
                byte[] current = upgrade(table, key, value);
                if (!Arrays.equals(current, value)) {
                    ByteBuffer stored = ByteBuffer.allocate(HEAD_BYTES + current.length);
                    rows.batch()
                            .put(
                                    Space.META,
                                    row.key(),
                                    stored.put(row.value(), 0, HEAD_BYTES)
                                            .put(current)
                                            .array());
                }
            });
        }
    }
}
