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
package org.pinion.cluster.heartbeat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.TrustTables;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * The member list of a CRDT cluster in its records. Removals have their own table, so that a concurrent write of a member's row cannot
 * undo one. The keys are peer IDs. Any thread; blocks.
 */
final class MemberTables {
    private static final int MAX_ROWS = 10_000;

    private final TableRows<Row> members;
    private final TableRows<Removal> removals;
    private final TrustTables trust;

    /** A member. {@code role} is the text of its {@link MemberProfile.Role}. */
    record Row(String name, String role) {}

    /**
     * The end of a membership.
     *
     * @param run the {@linkplain MemberProfile#run run} that was removed; null if the peer was not running
     * @param distrusted whether its trust was withdrawn too, so that trusting it again ends the removal
     */
    record Removal(@DocumentField(optional = true) @Nullable String run, boolean distrusted) {}

    /** {@code changed} must not block. */
    MemberTables(Parts parts, Runnable changed) {
        members = Table.of("members", RowCodec.json(Row.class))
                .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, true))
                .unreadableAs(key -> new Row("", ""))
                .open(parts);
        removals = Table.of("removed-members", RowCodec.json(Removal.class))
                .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, true))
                .unreadableAs(key -> new Removal(null, true))
                .open(parts);
        trust = new TrustTables(parts);
        trust.listen(changed);
        List.of(members, removals).forEach(table -> table.listen(key -> changed.run()));
        members.storage().listen(changed);
    }

    boolean isReadable() {
        return members.isReadable();
    }

    Optional<String> unwritable() {
        return members.unwritable();
    }

    Map<PeerId, Row> members() {
        return read(members);
    }

    /** The removals that are in force. */
    Map<PeerId, Removal> removals() {
        Map<PeerId, Removal> all = read(removals);
        all.entrySet()
                .removeIf(row ->
                        row.getValue().distrusted() && trust.of(row.getKey()).orElse(false));
        return all;
    }

    private static <R> Map<PeerId, R> read(TableRows<R> table) {
        Map<PeerId, R> rows = new TreeMap<>();
        for (Map.Entry<String, R> row : table.entries("").take(MAX_ROWS)) {
            try {
                rows.put(PeerId.parse(row.getKey()), row.getValue());
            } catch (IllegalArgumentException e) {
                // A key that is no peer ID says nothing about any peer.
            }
        }
        return rows;
    }

    void put(PeerId peer, Row row) {
        members.put(peer.toString(), row);
    }

    void delete(PeerId peer) {
        members.delete(peer.toString());
    }

    /** The distrust comes first, or a ping between the two writes could readmit the peer. */
    void remove(PeerId peer, Removal removal) {
        if (removal.distrusted()) {
            trust.distrust(peer);
        }
        removals.put(peer.toString(), removal);
    }

    void readmit(PeerId peer) {
        removals.delete(peer.toString());
    }
}
