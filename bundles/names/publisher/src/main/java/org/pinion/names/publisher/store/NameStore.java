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
package org.pinion.names.publisher.store;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;
import org.pinion.toolkit.table.TableView;

/**
 * Reads and writes the table {@code names} of the cluster records, and keeps it in memory. Each version, attempt and key has a
 * record of its own, so concurrent publishes never overwrite each other. Keys are {@code NAME KIND ID}, and values dag-cbor.
 * Thread-safe; writes block until they are durable and visible here.
 */
public final class NameStore {
    public static final String TABLE_NAME = "names";

    /** About twice what the longest histories of the most names take. */
    public static final int MAX_ROWS = 500_000;

    /** An unreadable row is like one that has not arrived: no pin is released without a row that says so. */
    static final Table<NameRow> TABLE = Table.of(
                    TABLE_NAME, RowCodec.<NameRow>of(row -> DagCbor.encode(row.row()), NameStore::decode))
            // Without the head of an unfollow or a removal, saved versions that had ended would count again.
            .withPolicyForKeys(" head -", new TablePolicy(TablePolicy.Restore.ADD_MISSING, true))
            .withPolicyForKeys(" status -", new TablePolicy(TablePolicy.Restore.SKIP, false))
            .restoredByItsBundle()
            .holdingSealedValues()
            .skipUnreadable();

    /** The most names and follows, including removed ones that still have records. */
    public static final int MAX_NAMES = 1000;

    private static final String VERSION = "version";
    private static final String ATTEMPT = "attempt";
    private static final String KEY = "key";
    private static final String HEAD = "head";
    private static final String STATUS = "status";
    private static final String SINGLE = "-";

    private final TableRows<NameRow> rows;
    private final TableView<NameRow> view;
    private final Map<String, VersionHistory> histories = new ConcurrentSkipListMap<>();

    /** Is empty until it has been started and loaded. */
    public NameStore(Parts parts, Executors executors) {
        rows = TABLE.open(parts);
        view = rows.view(executors, MAX_ROWS);
    }

    /** Loads the table in the background. {@code onChange} gets the changed names, also after the first load, and must not block. */
    public void start(Consumer<List<String>> onChange) {
        view.start(keys -> {
            List<String> names = keys.stream().map(NameStore::nameOf).distinct().toList();
            names.forEach(this::derive);
            onChange.accept(names);
        });
    }

    /** Whether this peer can write rows now. Never blocks. */
    public boolean isWritable() {
        return rows.unwritable().isEmpty();
    }

    static String nameOf(String recordKey) {
        return recordKey.split(" ", 2)[0];
    }

    /** The history of a name, which is empty if the name is unknown. */
    public VersionHistory get(String name) {
        VersionHistory known = histories.get(name);
        return known == null ? VersionHistory.empty(name) : known;
    }

    /** All histories, sorted by name. */
    public List<VersionHistory> all() {
        return List.copyOf(histories.values());
    }

    /** Like {@link #all}, but with the records of other peers whose notifications are still queued. Reads the whole table. */
    public List<VersionHistory> readAll() {
        rows.storage().get();
        reload();
        return all();
    }

    /** Reads the whole table again, unless the records are absent. */
    public void reload() {
        view.reload();
    }

    /** Applies the changes that this peer has been notified of, unless the records are absent. */
    public void refresh() {
        view.refresh();
    }

    static NameRow decode(String key, byte[] value) {
        String[] parts = key.split(" ", -1);
        if (parts.length != 3 || !(DagCbor.decode(value) instanceof Map<?, ?> row)) {
            throw new IllegalArgumentException("it has an unknown form");
        }
        return switch (parts[1]) {
            case VERSION -> NameVersion.read(parts[2], row);
            case ATTEMPT -> PublishAttempt.read(parts[2], row);
            case KEY -> NameKey.read(parts[2], row);
            case HEAD -> NameHead.read(row);
            case STATUS -> new NameRow.FollowFailure(RowFields.text(row, "failure"));
            default -> throw new IllegalArgumentException("it has an unknown kind");
        };
    }

    private void derive(String name) {
        VersionHistory history = new VersionHistory(
                name,
                rowsOf(name, NameHead.class).findFirst().orElse(null),
                rowsOf(name, NameVersion.class).toList(),
                rowsOf(name, PublishAttempt.class).toList(),
                rowsOf(name, NameKey.class).toList(),
                rowsOf(name, NameRow.FollowFailure.class)
                        .map(NameRow.FollowFailure::text)
                        .findFirst()
                        .orElse(""));
        if (history.isEmpty()) {
            histories.remove(name);
        } else {
            histories.put(name, history);
        }
    }

    private <T> Stream<T> rowsOf(String name, Class<T> kind) {
        // The exclamation mark follows the blank in ASCII.
        return view.rows().subMap(name + " ", name + "!").values().stream()
                .filter(kind::isInstance)
                .map(kind::cast);
    }

    public void put(String name, NameVersion version) {
        put(name, VERSION, version.id(), version);
    }

    public void put(String name, PublishAttempt attempt) {
        put(name, ATTEMPT, attempt.id(), attempt);
    }

    public void put(String name, NameKey key) {
        put(name, KEY, key.text(), key);
    }

    public void put(String name, NameHead head) {
        put(name, HEAD, SINGLE, head);
    }

    /** A head as {@link #put(String, NameHead)} stores it. */
    static ClusterRecord record(String name, NameHead head) {
        return new ClusterRecord(TABLE.name(), key(name, HEAD, SINGLE), DagCbor.encode(head.row()));
    }

    private static String key(String name, String kind, String id) {
        return name + " " + kind + " " + id;
    }

    /** Records why a follow is not up to date; the empty text says that it is. */
    public void putFailure(String name, String failure) {
        if (failure.isEmpty()) {
            delete(name, STATUS, SINGLE);
        } else {
            put(name, STATUS, SINGLE, new NameRow.FollowFailure(failure));
        }
    }

    public void delete(String name, NameVersion version) {
        delete(name, VERSION, version.id());
    }

    public void delete(String name, PublishAttempt attempt) {
        delete(name, ATTEMPT, attempt.id());
    }

    public void delete(String name, NameKey key) {
        delete(name, KEY, key.text());
    }

    public void deleteHead(String name) {
        delete(name, HEAD, SINGLE);
    }

    private void put(String name, String kind, String id, NameRow row) {
        if (!histories.containsKey(name) && histories.size() >= MAX_NAMES) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the cluster has " + MAX_NAMES
                            + " names and follows, which is the limit; removed ones count for a week");
        }
        rows.put(key(name, kind, id), row);
    }

    private void delete(String name, String kind, String id) {
        rows.delete(key(name, kind, id));
    }
}
