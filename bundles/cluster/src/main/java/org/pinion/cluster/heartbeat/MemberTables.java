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
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.TrustTables;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member list of a cluster in its records. Removals have their own table, so that a concurrent write of a member's row cannot
 * undo one. The keys are peer IDs. Any thread; blocks.
 *
 * @spec bundles/cluster/README.md "Removal under CRDT"
 */
final class MemberTables {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final int MAX_ROWS = 10_000;

    /** The note of a distrust that is a removal too, with the run if there is one. */
    private static final Pattern NOTE = Pattern.compile("removed(?::(\\w{0,64}))?");

    private final PeerId self;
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
    MemberTables(PeerId self, Parts parts, Runnable changed) {
        this.self = self;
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

    Set<PeerId> distrusted() {
        return trust.peers().entrySet().stream()
                .filter(row -> !row.getValue())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The removals that are in force. */
    Map<PeerId, Removal> removals() {
        Map<PeerId, Removal> all = read(removals);
        all.entrySet()
                .removeIf(row ->
                        row.getValue().distrusted() && trust.of(row.getKey()).orElse(false));
        all.putAll(noted());
        return all;
    }

    /** Distrusts survive a cleanup and a restore, so a note about this peer would keep it out of a cluster that it founds later. */
    private Map<PeerId, Removal> noted() {
        Map<PeerId, Removal> all = new TreeMap<>();
        trust.notes()
                .forEach((peer, notes) -> notes.stream()
                        .map(NOTE::matcher)
                        .filter(Matcher::matches)
                        .forEach(note -> all.putIfAbsent(peer, new Removal(note.group(1), true))));
        all.remove(self);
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

    /** The first write puts the removal in force. */
    void remove(PeerId peer, Removal removal) {
        if (!removal.distrusted()) {
            removals.put(peer.toString(), removal);
            return;
        }
        // The removed peer chooses its run, and must not be able to make the key invalid.
        String note = "removed:" + removal.run();
        trust.distrust(peer, removal.run() != null && NOTE.matcher(note).matches() ? note : "removed");
        try {
            // The removed peer ignores the note about itself.
            removals.put(peer.toString(), new Removal(null, true));
        } catch (ClusterException e) {
            LOG.warn("{} is removed, but its own records will not say so: {}", peer, e.getMessage());
        }
    }

    /** Ends a removal. Its distrust stays, so one that has a distrust ends only where everybody is trusted. */
    void readmit(PeerId peer, boolean trustsEverybody) {
        if (trustsEverybody) {
            trust.dropNotes(peer);
        }
        removals.delete(peer.toString());
    }
}
