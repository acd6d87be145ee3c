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
package org.pinion.names.common.store;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.toolkit.internal.PinAliases;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.RowFields;
import org.pinion.toolkit.table.TableRows;
import org.pinion.toolkit.table.TableView;

/**
 * Reads and writes the table of a {@link Namespace}, and keeps it in memory. Each version, attempt and key has a
 * record of its own, so concurrent publishes never overwrite each other. Keys are {@code NAME KIND ID}, and values dag-cbor.
 * Thread-safe; writes block until they are durable and visible here.
 */
public final class NameStore {

    /** About twice what the longest histories of the most names take. */
    public static final int MAX_ROWS = 500_000;

    /** Reads and writes the rows of any namespace. */
    public static final RowCodec<NameRow> CODEC = RowCodec.of(row -> DagCbor.encode(row.row()), NameStore::decode);

    /** What the key of a {@link VersionEnd} ends with, for the policy of a table. Its ID therefore comes before its kind. */
    public static final String END_SUFFIX = " end";

    /** More than a version a minute leaves in a week. Each switch costs time in proportion to the history. */
    private static final int MAX_RELEASED = 12_000;

    /** The limit once the table is a quarter full, which leaves the rest to the names that change less often. */
    private static final int MAX_RELEASED_WHEN_LARGE = 1_000;

    private static final String VERSION = "version";
    private static final String ATTEMPT = "attempt";
    private static final String KEY = "key";
    private static final String HEAD = "head";
    private static final String STATUS = "status";
    private static final String SINGLE = "-";

    private final Namespace namespace;
    private final TableRows<NameRow> rows;
    private final TableView<NameRow> view;
    private final Commits commits;
    private final ShrunkContent shrunk;

    private final NavigableMap<String, VersionHistory> histories = new ConcurrentSkipListMap<>();

    /** The sorted names that have a record of each CID. */
    private final Map<Cid, List<String>> namesByCid = new ConcurrentHashMap<>();

    private volatile boolean hasCaughtUp;

    /** A version that was written, and whether a majority has acknowledged it. */
    public record Appended(NameVersion version, boolean isAtMajority) {}

    /** The history of a name before and after its records were read again. */
    public record Change(VersionHistory before, VersionHistory after) {
        /** The name. */
        public String name() {
            return after.name();
        }
    }

    /** Is empty until it has been started and loaded. */
    public NameStore(Namespace namespace, Parts parts, Executors executors) {
        this.namespace = namespace;
        rows = namespace.table().open(parts);
        view = rows.view(executors, MAX_ROWS);
        commits = new Commits(parts);
        shrunk = new ShrunkContent(parts.of(PinSizes.class));
    }

    /** Loads the table in the background. {@code onChange} gets the changes, also after the first load, and must not block. */
    public void start(Consumer<List<Change>> onChange) {
        view.start(keys -> onChange.accept(keys.stream()
                .map(NameStore::nameOf)
                .distinct()
                .map(this::derive)
                .toList()));
    }

    /** The set of names that it holds. */
    public Namespace namespace() {
        return namespace;
    }

    /** Compares the sizes of its versions. */
    public ShrunkContent sizes() {
        return shrunk;
    }

    /** Its table. */
    public TableRows<?> rows() {
        return rows;
    }

    /** How many names have records. */
    public int nameCount() {
        return histories.size();
    }

    /** How many records there are. */
    public int rowCount() {
        return view.rows().size();
    }

    /** Whether this peer can write rows now. Never blocks. */
    public boolean isWritable() {
        return rows.unwritable().isEmpty();
    }

    /** The name in the key of a record. */
    public static String nameOf(String recordKey) {
        return recordKey.split(" ", 2)[0];
    }

    /** The history of a name, which is empty if the name is unknown. */
    public VersionHistory get(String name) {
        VersionHistory known = histories.get(name);
        return known == null ? new VersionHistory(name, List.of()) : known;
    }

    /** The row with a key, also if its notification is still queued. */
    public Optional<NameRow> row(String recordKey) {
        view.reload(recordKey);
        return Optional.ofNullable(view.rows().get(recordKey));
    }

    /** All histories, sorted by name. */
    public List<VersionHistory> all() {
        return List.copyOf(histories.values());
    }

    /** The histories whose versions can count against a user's quota. */
    public List<VersionHistory> ofUser(String user) {
        String prefix = namespace.prefixOf(user);
        return List.copyOf(
                histories.subMap(prefix, prefix + Character.MAX_VALUE).values());
    }

    /** The histories that have a version or an attempt with a CID, sorted by name. Never blocks. */
    public List<VersionHistory> withCid(Cid cid) {
        List<String> names = namesByCid.get(cid);
        return names == null ? List.of() : names.stream().map(this::get).toList();
    }

    /** As {@link PinAliases#matching}, for the kept versions. Never blocks. */
    public Map<Cid, String> aliases(Predicate<String> wanted) {
        Map<Cid, String> aliases = new HashMap<>();
        for (VersionHistory history : histories.values()) {
            history.live()
                    .map(live -> history.pinName(live.policy()))
                    .filter(wanted)
                    .ifPresent(name -> history.kept().forEach(cid -> aliases.putIfAbsent(cid, name)));
        }
        return aliases;
    }

    /** Like {@link #get}, but with the records of other peers whose notifications are still queued. */
    public VersionHistory read(String name) {
        view.reload(name + " ");
        return get(name);
    }

    /** Like {@link #ofUser}, but with the records of other peers whose notifications are still queued. */
    public List<VersionHistory> readOfUser(String user) {
        view.reload(namespace.prefixOf(user));
        return ofUser(user);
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

    /** The history that saved rows of a name make by themselves. */
    public static VersionHistory historyOf(String name, Map<String, NameRow> saved) {
        return new VersionHistory(name, saved.values());
    }

    /** The history of a name after an import of these rows, which adds the missing ones and undoes a later removal. */
    public VersionHistory afterImport(String name, Map<String, NameRow> saved) {
        VersionHistory present = read(name);
        Map<String, NameRow> merged = new HashMap<>(saved);
        merged.putAll(view.rows().subMap(name + " ", name + "!"));
        present.head().ifPresent(current -> {
            String key = key(name, current);
            if (saved.get(key) instanceof NameHead earlier && earlier.since() < current.since()) {
                merged.put(key, earlier);
            } else if (!saved.containsKey(key) && present.live().isEmpty()) {
                merged.remove(key);
            }
        });
        return historyOf(name, merged);
    }

    /** Whether a record is a key of its name. */
    public static boolean isKey(String recordKey) {
        return recordKey.startsWith(nameOf(recordKey) + " " + KEY + " ");
    }

    /** Decodes a record, or throws {@link IllegalArgumentException}. */
    public static NameRow decode(String key, byte[] value) {
        String[] parts = key.split(" ", -1);
        if (parts.length != 3 || !(DagCbor.decode(value) instanceof Map<?, ?> row)) {
            throw new IllegalArgumentException("it has an unknown form");
        }
        if (key.endsWith(END_SUFFIX)) {
            return VersionEnd.read(parts[1], row);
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

    /** The index gains its entries before the history is visible and loses them afterwards, so that a reader misses no owner. */
    private Change derive(String name) {
        VersionHistory before = get(name);
        // The exclamation mark follows the blank in ASCII.
        VersionHistory after = new VersionHistory(
                name, view.rows().subMap(name + " ", name + "!").values());
        Set<Cid> earlier = new HashSet<>(before.cids());
        Set<Cid> present = new HashSet<>(after.cids());
        present.stream().filter(cid -> !earlier.contains(cid)).forEach(cid -> index(cid, name, true));
        if (after.isEmpty()) {
            histories.remove(name);
        } else {
            histories.put(name, after);
        }
        earlier.stream().filter(cid -> !present.contains(cid)).forEach(cid -> index(cid, name, false));

        return new Change(before, after);
    }

    private void index(Cid cid, String name, boolean hasRecord) {
        List<String> names = new ArrayList<>(namesByCid.getOrDefault(cid, List.of()));
        if (hasRecord) {
            names.add(-Collections.binarySearch(names, name) - 1, name);
        } else {
            names.remove(name);
        }
        if (names.isEmpty()) {
            namesByCid.remove(cid);
        } else {
            namesByCid.put(cid, List.copyOf(names));
        }
    }

    /**
     * Catches up with the records of a majority if it can, and returns whether it has. It does not wait for members that are offline.
     */
    public boolean catchUp() {
        boolean isCurrent = commits.catchUpIfPossible().isEmpty();
        hasCaughtUp = isCurrent;
        return isCurrent;
    }

    /** The result of the latest {@link #catchUp}, for an estimate of what a switch will release. Never blocks. */
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /** Begins a commit for a name that may be new, if there is room for one more. */
    public NameChanges add(String name) {
        if (!histories.containsKey(name)) {
            namespace.checkCapacity(this);
        }
        return change(name);
    }

    /** Throws {@code TOO_LARGE} if a name has no room for one more released version, since none is dropped within the trash's retention. */
    public void checkRoomInHistory(String name, String label) {
        int count = rowCount();
        int limit = count < MAX_ROWS / 4
                ? MAX_RELEASED
                : count < MAX_ROWS / 2 ? MAX_RELEASED_WHEN_LARGE : namespace.historyLength();
        int released = get(name).releasedCount();
        if (released > limit) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    label + " has " + released
                            + " released versions within the retention of the trash, and the limit is " + limit
                            + "; wait until the oldest have left the trash, use another name, or have an administrator"
                            + " shorten maintenance.trash.retention");
        }
    }

    /** Begins a commit that no limit refuses, such as an unpin or the upkeep of a name. */
    public NameChanges change(String name) {
        return new NameChanges(name, rows, commits);
    }

    /** Writes the version that an attempt has become, and releases older ones, at a majority if one responds. */
    public Appended append(String name, NameVersion next, PublishAttempt attempt) {
        return appendUnchecked(name, shrunk.marked(next, get(name)), attempt);
    }

    /** As {@link #append}, for content that is good whatever its size is. */
    public Appended appendUnchecked(String name, NameVersion version, PublishAttempt attempt) {
        ReleasePlan plan = get(name).plan(version.cid(), version.policy().keptCount(), version.notes());
        plan.checkSparesComplete();
        NameChanges changes = add(name);
        plan.rows(version).forEach(changes::put);
        return new Appended(version, changes.delete(attempt).commit(Durability.MAJORITY_IF_REACHABLE));
    }

    /** The changes that complete the switch to a version whose size was unknown. They are empty until both sizes are known. */
    public NameChanges compareAgain(VersionHistory history, Instant now) {
        NameChanges changes = change(history.name());
        history.uncompared().ifPresent(live -> {
            List<NameVersion> kept = history.keptVersions();
            VersionNotes notes = shrunk.compared(live.cid(), live.notes(), kept.subList(1, kept.size()));
            if (notes.size() != VersionNotes.Size.UNKNOWN) {
                changes.put(live.withNotes(notes));
                history.plan(live.cid(), live.policy().keptCount(), notes)
                        .released()
                        .forEach(older -> changes.put(new VersionEnd(older.id(), now, VersionEnd.Cause.REPLACED)));
            }
        });
        return changes;
    }

    /** Records an end, also of a name that has no other record here. */
    public void put(String name, VersionEnd end) {
        change(name).put(end).commit(Durability.LOCAL);
    }

    /** Writes a version, an attempt, a key or the head of a name. */
    public void put(String name, NameRow row) {
        add(name).put(row).commit(Durability.LOCAL);
    }

    /** A head as {@link #put(String, NameRow)} stores it. */
    public ClusterRecord record(String name, NameHead head) {
        return new ClusterRecord(namespace.table().name(), key(name, head), DagCbor.encode(head.row()));
    }

    static String key(String name, NameRow row) {
        if (row instanceof VersionEnd end) {
            return name + " " + end.id() + END_SUFFIX;
        } else if (row instanceof NameVersion version) {
            return String.join(" ", name, VERSION, version.id());
        } else if (row instanceof PublishAttempt attempt) {
            return String.join(" ", name, ATTEMPT, attempt.id());
        } else if (row instanceof NameKey key) {
            return String.join(" ", name, KEY, key.text());
        }
        return String.join(" ", name, row instanceof NameHead ? HEAD : STATUS, SINGLE);
    }

    /** Records why a follow is not up to date; the empty text says that it is. */
    public void putFailure(String name, String failure) {
        NameRow row = new NameRow.FollowFailure(failure);
        (failure.isEmpty() ? change(name).delete(row) : add(name).put(row)).commit(Durability.LOCAL);
    }
}
