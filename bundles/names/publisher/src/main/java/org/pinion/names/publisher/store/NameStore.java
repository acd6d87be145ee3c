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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.maintenance.common.Documents;
import org.pinion.maintenance.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the table {@code names} of the cluster records, and keeps it in memory. Each version, attempt and key has a
 * record of its own, so concurrent publishes never overwrite each other. Keys are {@code NAME KIND ID}, and values dag-cbor.
 * Thread-safe; writes block until they are durable and visible here.
 */
public final class NameStore {
    /** The table in the cluster records. */
    public static final String TABLE = "names";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_NAMES = 1000;
    private static final String VERSION = "version";
    private static final String ATTEMPT = "attempt";
    private static final String KEY = "key";
    private static final String HEAD = "head";
    private static final String STATUS = "status";
    private static final String SINGLE = "-";

    private final Part<ClusterRecords> records;
    private final Consumer<Collection<VersionHistory>> onChange;
    private final Map<String, VersionHistory> histories = new ConcurrentSkipListMap<>();
    private final Set<String> changedNames = ConcurrentHashMap.newKeySet();

    /** {@code onChange} gets all histories after each change, and must not block. */
    public NameStore(Part<ClusterRecords> records, Consumer<Collection<VersionHistory>> onChange) {
        this.records = records;
        this.onChange = onChange;
    }

    private static String nameOf(String recordKey) {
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
    public synchronized List<VersionHistory> readAll() {
        reload();
        return all();
    }

    /** Notes that a record has changed, and returns whether its name was up to date until now. Never blocks. */
    public boolean markChanged(String recordKey) {
        return changedNames.add(nameOf(recordKey));
    }

    /** Reads the names again that were marked as changed. If that fails, they stay marked. */
    public synchronized void reloadChanged() {
        List<String> names = List.copyOf(changedNames);
        if (names.isEmpty()) {
            return;
        }
        names.forEach(changedNames::remove);
        try {
            reload(names);
        } catch (RuntimeException e) {
            changedNames.addAll(names);
            throw e;
        }
    }

    /** Reads all names again. */
    public synchronized void reload() {
        Set<String> names = new HashSet<>(histories.keySet());
        try (Cursor<ClusterRecord> rows = records.get().scan(TABLE, "")) {
            for (ClusterRecord row = rows.next(); row != null; row = rows.next()) {
                names.add(nameOf(row.key()));
            }
        }
        reload(names);
    }

    private synchronized void reload(Collection<String> names) {
        for (String name : names) {
            VersionHistory history = read(name);
            if (history.isEmpty()) {
                histories.remove(name);
            } else {
                histories.put(name, history);
            }
        }
        onChange.accept(histories.values());
    }

    private VersionHistory read(String name) {
        NameHead head = null;
        String failure = "";
        List<NameVersion> versions = new ArrayList<>();
        List<PublishAttempt> attempts = new ArrayList<>();
        List<NameKey> keys = new ArrayList<>();
        try (Cursor<ClusterRecord> rows = records.get().scan(TABLE, name + " ")) {
            for (ClusterRecord record = rows.next(); record != null; record = rows.next()) {
                try {
                    String[] parts = record.key().split(" ", -1);
                    if (parts.length != 3 || !(DagCbor.decode(record.value()) instanceof Map<?, ?> row)) {
                        throw new IllegalArgumentException("it has an unknown form");
                    }
                    switch (parts[1]) {
                        case VERSION -> versions.add(NameVersion.read(parts[2], row));
                        case ATTEMPT -> attempts.add(PublishAttempt.read(parts[2], row));
                        case KEY -> keys.add(NameKey.read(parts[2], row));
                        case HEAD -> head = NameHead.read(row);
                        case STATUS -> failure = Documents.text(row, "failure");
                        default -> LOG.debug("the record {} is from a later release", record);
                    }
                } catch (IllegalArgumentException | ClusterException e) {
                    LOG.warn("the record {} is ignored: {}", record, e.getMessage());
                }
            }
        }
        return new VersionHistory(name, head, versions, attempts, keys, failure);
    }

    public void put(String name, NameVersion version) {
        put(name, VERSION, version.id(), version.row());
    }

    public void put(String name, PublishAttempt attempt) {
        put(name, ATTEMPT, attempt.id(), attempt.row());
    }

    public void put(String name, NameKey key) {
        put(name, KEY, key.text(), key.row());
    }

    public void put(String name, NameHead head) {
        put(name, HEAD, SINGLE, head.row());
    }

    /** Records why a follow is not up to date; the empty text says that it is. */
    public void putFailure(String name, String failure) {
        if (failure.isEmpty()) {
            delete(name, STATUS, SINGLE);
        } else {
            put(name, STATUS, SINGLE, Map.of("failure", failure));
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

    private void put(String name, String kind, String id, Map<String, Object> row) {
        if (!histories.containsKey(name) && histories.size() >= MAX_NAMES) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the cluster has " + MAX_NAMES
                            + " names and follows, which is the limit; removed ones count for a week");
        }
        written(name, records.get().put(TABLE, name + " " + kind + " " + id, DagCbor.encode(row)));
    }

    private void delete(String name, String kind, String id) {
        written(name, records.get().delete(TABLE, name + " " + kind + " " + id));
    }

    private void written(String name, CompletionStage<Void> write) {
        Waits.await(write, WRITE_TIMEOUT, "writing the cluster record of " + name);
        reload(List.of(name));
    }
}
