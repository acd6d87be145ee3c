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
package org.pinion.consensus.raft.statemachine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.raft.log.EntryChanges;
import org.pinion.consensus.raft.log.RecordCommand;
import org.pinion.consensus.raft.log.RecordName;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@linkplain RecordStorage#isUrgent withdrawals} that wait behind an entry that does not fit on the disk. An entry does not show
 * where its commits begin, so it is applied as a whole or left to its turn. For the thread that applies entries.
 */
public final class WithdrawalLookahead {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");

    /** Between two calls the blocked entry is retried, and a shutdown is noticed. */
    private static final int MAX_ENTRIES = 10_000;

    private static final int MAX_OVERTAKEN = 100_000;

    private final RecordStorage records;
    private final Progress progress;

    /** The records that were written ahead of their turn, each with the index of its last such entry. */
    private final Map<RecordName, Long> overtaken = new HashMap<>();

    private long lastOvertaking = -1;
    private long next;

    /** Reads the committed part of the log. */
    @FunctionalInterface
    public interface Log {
        /** The data of an entry; empty if it is no command. */
        ByteBuffer entry(long index) throws IOException;
    }

    /** Is notified of each entry that the lookahead has passed. */
    @FunctionalInterface
    public interface Progress {
        void examined(long index, boolean appliedEarly);
    }

    public WithdrawalLookahead(RecordStorage records, Progress progress) {
        this.records = records;
        this.progress = progress;
    }

    /** Examines the entries that were committed since the last call. Returns false after a failure, where the next call continues. */
    public boolean advance(Log log, long appliedIndex, long commitIndex) {
        next = Math.max(next, appliedIndex + 1);
        try {
            for (long last = Math.min(commitIndex, next + MAX_ENTRIES); next <= last; next++) {
                ByteBuffer data = log.entry(next);
                progress.examined(next, RecordCommand.isEntry(data) && applyIfUrgent(RecordCommand.decode(data)));
            }
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.debug("the withdrawals from entry {} on have to wait: {}", next, e.toString());
            return false;
        }
    }

    private boolean applyIfUrgent(List<RecordChange> changes) {
        if (!records.isUrgent(changes)) {
            return false;
        }
        records.applyEarly(changes);
        if (overtaken.size() < MAX_OVERTAKEN) {
            changes.forEach(change -> overtaken.put(RecordName.of(change), next));
            lastOvertaking = next;
        }
        return true;
    }

    /** An entry whose turn has come, without the changes that would undo a part of a later entry which was applied early. */
    public EntryChanges inTurn(EntryChanges entry, long index) {
        if (index >= lastOvertaking) {
            overtaken.clear();
            return entry;
        }
        return entry.keeping(change -> overtaken.getOrDefault(RecordName.of(change), index) <= index);
    }
}
