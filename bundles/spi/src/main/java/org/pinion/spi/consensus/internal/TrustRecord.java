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
package org.pinion.spi.consensus.internal;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;

/**
 * The trust in a founder or an admitted peer, as a cluster record. It takes precedence over the list
 * {@code trusted_peers}, but not over {@code *} or a membership under Raft. The key is the peer ID, and the value {@code trusted} or {@code distrusted}.
 *
 * @param peer the peer
 * @param trusted false once the trust has been withdrawn
 */
public record TrustRecord(PeerId peer, boolean trusted) {
    /** The table of these records. */
    public static final String TABLE = "invited-peers";

    /**
     * The table with a row for each time that a peer was removed or distrusted. The key is the peer ID, a blank and a unique text. A peer
     * with such a row is distrusted whatever {@link #TABLE} says, so no concurrent admission and no clock lifts a removal.
     */
    public static final String REMOVALS_TABLE = "distrusted-peers";

    /** The table whose keys are the IDs of the peers that have admitted a peer by invitation. It grants no trust. */
    public static final String INVITERS_TABLE = "inviting-peers";

    /** The table with the row {@link #ADMISSION_ENDED}. */
    public static final String ADMISSION_TABLE = "admission";

    /** The key of the row that exists once the cluster secret no longer admits peers. Its value is the reason, as text. */
    public static final String ADMISSION_ENDED = "ended";

    private static final String TRUSTED = "trusted";

    /** Whether a change of a table can change the result of {@link #readInForce}. */
    public static boolean dependsOn(String table) {
        return table.equals(TABLE) || table.equals(REMOVALS_TABLE);
    }

    /**
     * Whether each peer that has a record or a removal is trusted. Keys that name no peer are skipped. Blocks as the cursors do.
     *
     * @param tables opens a cursor over all rows of a table
     */
    public static Map<PeerId, Boolean> readInForce(Function<String, Cursor<ClusterRecord>> tables) {
        return inForce(
                readAll(tables.apply(TABLE)), tables.apply(REMOVALS_TABLE).map(ClusterRecord::key));
    }

    /**
     * As {@link #readInForce}, for a caller that reads the tables itself.
     *
     * @param records the rows of {@link #TABLE}
     * @param removalKeys the keys of {@link #REMOVALS_TABLE}; the cursor is closed
     */
    public static Map<PeerId, Boolean> inForce(Map<PeerId, Boolean> records, Cursor<String> removalKeys) {
        Map<PeerId, Boolean> trust = new TreeMap<>(records);
        removalKeys.forEach(key -> ofRemoval(key).ifPresent(removal -> trust.put(removal.peer, false)));
        return trust;
    }

    /** The distrust that a key of {@link #REMOVALS_TABLE} stands for; empty if it names no peer. */
    public static Optional<TrustRecord> ofRemoval(String key) {
        return parseId(key.split(" ", 2)[0]).map(peer -> new TrustRecord(peer, false));
    }

    private static Map<PeerId, Boolean> readAll(Cursor<ClusterRecord> table) {
        Map<PeerId, Boolean> trust = new TreeMap<>();
        table.forEach(record -> parseId(record.key())
                .ifPresent(
                        peer -> trust.put(peer, new String(record.value(), StandardCharsets.UTF_8).equals(TRUSTED))));
        return trust;
    }

    private static Optional<PeerId> parseId(String text) {
        try {
            return Optional.of(PeerId.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
