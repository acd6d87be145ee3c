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
package org.pinion.consensus.raft.log;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.support.Texts;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.state.internal.PinCodec;

/**
 * A commit with the conditions that the leader checks. The log gets only its changes.
 *
 * <pre>
 * | varint n | n times: table, prefix, first key, only value as {@link Texts} | varint n | n times: varint length, digest | {@link EntryChanges} |
 * </pre>
 *
 * @param conditions the conditions on records
 * @param expectedPins for each changed pin, what {@link ConditionalCommand#expected} is for a single one
 * @param changes at least one record
 */
public record ConditionalCommit(
        List<RecordCommit.Condition> conditions, List<byte[]> expectedPins, EntryChanges changes) {
    public static ConditionalCommit of(RecordCommit commit, PinCodec codec) {
        return new ConditionalCommit(
                commit.conditions(),
                commit.pins().stream()
                        .map(change -> ConditionalCommand.digest(change.isRemoved() ? change.pin() : null, codec))
                        .toList(),
                EntryChanges.of(commit, codec));
    }

    /** Whether the leader has anything to check. */
    public boolean isConditional() {
        return !conditions.isEmpty() || !expectedPins.isEmpty();
    }

    /**
     * Returns the positions of the commits whose conditions hold in the stored state, and cover nothing that has an unapplied change. For its
     * conditions, the commits before it count as unapplied.
     */
    public static BitSet check(
            List<ConditionalCommit> group,
            PinStorage storage,
            RecordReader stored,
            Collection<RecordName> unappliedRecords,
            Collection<Cid> unappliedPins) {
        NavigableSet<RecordName> records = new TreeSet<>(unappliedRecords);
        Set<Cid> pins = new HashSet<>(unappliedPins);
        Predicate<RecordCommit.Condition> holds = condition -> !RecordName.isAnyUnder(records, condition)
                && condition.isMetBy(stored.scan(condition.table(), condition.prefix(), ""));
        BitSet accepted = new BitSet();
        for (int i = 0; i < group.size(); i++) {
            ConditionalCommit commit = group.get(i);
            if (commit.conditions.stream().allMatch(holds) && commit.hasExpectedPins(storage, pins)) {
                accepted.set(i);
                commit.changes.records().forEach(change -> records.add(RecordName.of(change)));
                commit.changes.pins().forEach(change -> pins.add(change.cid()));
            }
        }
        return accepted;
    }

    private boolean hasExpectedPins(PinStorage storage, Set<Cid> changing) {
        return IntStream.range(0, expectedPins.size()).allMatch(i -> {
            Cid cid = changes.pins().get(i).cid();
            return !changing.contains(cid) && ConditionalCommand.isStored(storage, cid, expectedPins.get(i));
        });
    }

    public byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Varint.encode(conditions.size()));
        conditions.forEach(condition ->
                Texts.write(out, condition.table(), condition.prefix(), condition.firstKey(), condition.onlyValue()));
        out.writeBytes(Varint.encode(expectedPins.size()));
        expectedPins.forEach(digest -> PinCommand.write(out, digest));
        out.writeBytes(changes.encode());
        return out.toByteArray();
    }

    /** Encodes a group, each commit after its length as a varint. */
    public static byte[] encodeAll(List<ConditionalCommit> group) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        group.forEach(commit -> PinCommand.write(out, commit.encode()));
        return out.toByteArray();
    }

    /** Throws an unchecked exception if the group is malformed or empty. */
    public static List<ConditionalCommit> decodeAll(ByteBuffer in) {
        List<ConditionalCommit> group = new ArrayList<>();
        do {
            group.add(decode(ByteBuffer.wrap(PinCommand.read(in))));
        } while (in.hasRemaining());
        return group;
    }

    private static ConditionalCommit decode(ByteBuffer in) {
        List<RecordCommit.Condition> conditions = new ArrayList<>();
        for (int left = Varint.readInt(in, RecordCommit.MAX_WRITES); left > 0; left--) {
            conditions.add(new RecordCommit.Condition(Texts.read(in), Texts.read(in), Texts.read(in), Texts.read(in)));
        }
        List<byte[]> expected = new ArrayList<>();
        for (int left = Varint.readInt(in, RecordCommit.MAX_WRITES); left > 0; left--) {
            expected.add(PinCommand.read(in));
        }
        EntryChanges changes = EntryChanges.decode(in);
        if (changes.records().isEmpty() || changes.pins().size() != expected.size()) {
            throw new IllegalArgumentException("the commit changes no record, or a pin without a condition");
        }
        return new ConditionalCommit(conditions, expected, changes);
    }
}
