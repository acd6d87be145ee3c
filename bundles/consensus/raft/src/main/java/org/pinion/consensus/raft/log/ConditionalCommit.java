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
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.support.Texts;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.state.internal.PinCodec;

/**
 * A commit with the conditions that the leader checks. The log gets only its {@link #entry}.
 *
 * <pre>
 * | varint n | n times: table, prefix, first key as {@link Texts} | varint m | m times: {@link ConditionalCommand} | {@link RecordChange} | ...
 * </pre>
 *
 * @param conditions the conditions on records
 * @param pins the changes of pins, each with its own condition
 * @param records at least one change
 */
public record ConditionalCommit(
        List<RecordCommit.Condition> conditions, List<ConditionalCommand> pins, List<RecordChange> records) {
    public static ConditionalCommit of(RecordCommit commit, PinCodec codec) {
        return new ConditionalCommit(
                commit.conditions(),
                commit.pins().stream()
                        .map(pin -> ConditionalCommand.of(pin, codec))
                        .toList(),
                RecordChange.of(commit));
    }

    /** What it changes if its conditions hold. */
    public EntryChanges entry() {
        return new EntryChanges(pins.stream().map(ConditionalCommand::change).toList(), records);
    }

    /** Whether it adds or replaces a pin, which may not use the reserve of a full disk. */
    public boolean writesPin() {
        return pins.stream().anyMatch(pin -> pin.change().value() != null);
    }

    /** Whether the stored records meet all conditions, and none of those covers a record with an unapplied change. */
    public boolean holdsForRecords(Datastore store, Collection<RecordName> unapplied) {
        return conditions.stream()
                .allMatch(condition -> unapplied.stream().noneMatch(name -> name.isUnder(condition))
                        && RecordRows.holds(store, condition));
    }

    /** Whether all pins are as they were read, and none has an unapplied change. */
    public boolean holdsForPins(PinStorage storage, Set<Cid> unapplied) {
        return ConditionalCommand.check(pins, storage, unapplied).cardinality() == pins.size();
    }

    public byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Varint.encode(conditions.size()));
        conditions.forEach(condition -> Texts.write(out, condition.table(), condition.prefix(), condition.firstKey()));
        out.writeBytes(Varint.encode(pins.size()));
        pins.forEach(pin -> pin.writeTo(out));
        records.forEach(change -> out.writeBytes(change.encode()));
        return out.toByteArray();
    }

    /** Encodes a group, each commit after its length as a varint. */
    public static byte[] encodeAll(List<ConditionalCommit> group) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (ConditionalCommit commit : group) {
            byte[] bytes = commit.encode();
            out.writeBytes(Varint.encode(bytes.length));
            out.writeBytes(bytes);
        }
        return out.toByteArray();
    }

    /** Throws an unchecked exception if the group is malformed or empty. */
    public static List<ConditionalCommit> decodeAll(ByteBuffer in) {
        List<ConditionalCommit> group = new ArrayList<>();
        do {
            byte[] bytes = new byte[Varint.readInt(in, in.remaining())];
            in.get(bytes);
            group.add(decode(ByteBuffer.wrap(bytes)));
        } while (in.hasRemaining());
        return group;
    }

    /** Throws an unchecked exception if the request is malformed. */
    public static ConditionalCommit decode(ByteBuffer in) {
        List<RecordCommit.Condition> conditions = new ArrayList<>();
        for (int left = Varint.readInt(in, RecordCommit.MAX_WRITES); left > 0; left--) {
            conditions.add(new RecordCommit.Condition(Texts.read(in), Texts.read(in), Texts.read(in)));
        }
        List<ConditionalCommand> pins = new ArrayList<>();
        for (int left = Varint.readInt(in, RecordCommit.MAX_WRITES); left > 0; left--) {
            pins.add(ConditionalCommand.read(in));
        }
        if (!in.hasRemaining()) {
            throw new IllegalArgumentException("the commit changes no record");
        }
        return new ConditionalCommit(conditions, pins, RecordChange.decodeAll(in));
    }
}
