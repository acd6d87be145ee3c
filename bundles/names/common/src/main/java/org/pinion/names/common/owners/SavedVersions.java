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
package org.pinion.names.common.owners;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.pinion.common.Cursors;
import org.pinion.names.common.store.NameRow;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionSpan;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.claim.BackupRules;
import org.pinion.toolkit.claim.Claim;

/**
 * Reads the names in the records of a backup, and compares them with the present ones. The rows of a name return together or not at all, because
 * an earlier version would take the place of one that is left out. Its keys always return, so that it keeps its address. Thread-safe; blocks.
 */
record SavedVersions(VersionKind kind, VersionClaims claims, String table) implements BackupRules {
    /** No row belongs to it. */
    private static final String NO_PLACE = "";

    @Override
    public List<String> tables() {
        return List.of(table);
    }

    @Override
    public Cursor<Saved> claims(Function<String, Cursor<ClusterRecord>> tables) {
        // One record ahead tells where the rows of a name end.
        Map<String, NameRow> rows = new HashMap<>();
        AtomicReference<String> name = new AtomicReference<>("");
        Cursor<ClusterRecord> end = Cursor.of(List.of(new ClusterRecord(table, "!", new byte[0])));
        return Cursors.flatMap(Cursors.flatMap(Cursor.of(List.of(tables.apply(table), end)), part -> part), record -> {
            String former = name.getAndSet(NameStore.nameOf(record.key()));
            List<Saved> found = List.of();
            if (!former.equals(name.get()) && !rows.isEmpty()) {
                found = kind.covers(former) ? compare(former, rows) : List.of();
                rows.clear();
            }
            decode(record).ifPresent(row -> rows.put(record.key(), row));
            return Cursor.of(found);
        });
    }

    private static Optional<NameRow> decode(ClusterRecord record) {
        try {
            return Optional.of(NameStore.decode(record.key(), record.value()));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private List<Saved> compare(String name, Map<String, NameRow> rows) {
        VersionHistory saved = NameStore.historyOf(name, rows);
        VersionHistory after = kind.store().afterImport(name, rows);
        VersionHistory present = kind.store().get(name);
        List<Saved> found = new ArrayList<>();
        for (NameVersion version : after.keptVersions()) {
            if (!present.kept().contains(version.cid())) {
                Need need = version.equals(after.live().orElseThrow()) ? Need.ROWS : Need.PLACE;
                found.add(new Saved(claim(after, version), name, need, ""));
            } else if (saved.kept().contains(version.cid())) {
                found.add(new Saved(claim(after, version), NO_PLACE, Need.NONE, ""));
            }
        }
        for (NameVersion version : saved.keptVersions()) {
            if (after.kept().contains(version.cid())) {
                continue;
            }
            boolean wasUnpinned =
                    after.latestVersions().stream().anyMatch(one -> one.cid().equals(version.cid()));
            found.add(
                    wasUnpinned
                            ? new Saved(claim(saved, version), NO_PLACE, Need.ROWS_OR_REVIVAL, "")
                            : new Saved(
                                    claim(saved, version),
                                    NO_PLACE,
                                    Need.ROWS,
                                    "its name has released it, and an import does not switch a name"));
        }
        return found;
    }

    private Claim claim(VersionHistory history, NameVersion version) {
        return VersionSpan.of(history).stream()
                .filter(span -> span.version().id().equals(version.id()))
                .map(span -> claims.claim(kind.store(), history, span))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public Optional<String> placeOf(ClusterRecord row) {
        return row.table().equals(table) && !NameStore.isKey(row.key())
                ? Optional.of(NameStore.nameOf(row.key()))
                : Optional.empty();
    }

    @Override
    public Cursor<String> lostPlaces(Function<String, Cursor<ClusterRecord>> tables) {
        return Cursor.of(List.of());
    }
}
