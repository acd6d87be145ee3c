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
package org.pinion.consensus.raft.writes;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.raft.log.ConditionalCommit;
import org.pinion.consensus.raft.support.Texts;
import org.pinion.spi.records.RecordCommit;

/**
 * The conditional write of release 0.3.0: one change, with one condition on its own table.
 *
 * <pre>
 * | prefix, expected key as {@link Texts} | {@link RecordChange} |
 * </pre>
 *
 * @param expectedKey the first key under the prefix; empty for none
 */
public record LegacyConditionalRecord(RecordChange change, String prefix, String expectedKey) {
    /** The part of a commit that its condition guards: its only change, or its only put under the prefix. Empty if it has another shape. */
    static Optional<LegacyConditionalRecord> guardedPartOf(ConditionalCommit commit) {
        if (commit.conditions().size() != 1 || !commit.pins().isEmpty()) {
            return Optional.empty();
        }
        RecordCommit.Condition condition = commit.conditions().get(0);
        List<RecordChange> guarded = commit.records().stream()
                .filter(change -> change.table().equals(condition.table()))
                .filter(change -> commit.records().size() == 1
                        || (change.value() != null && change.key().startsWith(condition.prefix())))
                .toList();
        return guarded.size() == 1
                ? Optional.of(new LegacyConditionalRecord(guarded.get(0), condition.prefix(), condition.firstKey()))
                : Optional.empty();
    }

    public ConditionalCommit toCommit() {
        return new ConditionalCommit(
                List.of(new RecordCommit.Condition(change.table(), prefix, expectedKey)), List.of(), List.of(change));
    }

    byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Texts.write(out, prefix, expectedKey);
        out.writeBytes(change.encode());
        return out.toByteArray();
    }

    /** Throws an unchecked exception if the request is malformed. */
    public static LegacyConditionalRecord decode(ByteBuffer in) {
        String prefix = Texts.read(in);
        String expectedKey = Texts.read(in);
        return new LegacyConditionalRecord(RecordChange.decode(in), prefix, expectedKey);
    }
}
