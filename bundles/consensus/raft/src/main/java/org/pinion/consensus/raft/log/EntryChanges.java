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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pinion.consensus.common.RecordChange;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.state.internal.PinCodec;

/**
 * What one log entry changes: {@linkplain PinCommand pins}, {@linkplain RecordCommand records}, or records with the pins that follow from them.
 *
 * <pre>
 * both: | version 4 | varint n | n times: change of a pin, u64 receipt | for each record: 1 if it is quiet or else 0, {@link RecordChange} |
 * </pre>
 *
 * @param receipts in an entry with both, the {@link DerivedPin#receipt} of each pin
 * @param quiet the records whose changes are not reported
 */
public record EntryChanges(
        List<PinCommand> pins, List<RecordChange> records, Map<Cid, Long> receipts, Set<RecordName> quiet) {
    private static final int BOTH = 4;

    /** The changes of a commit. */
    public static EntryChanges of(RecordCommit commit, PinCodec codec) {
        return new EntryChanges(
                commit.pins().stream()
                        .map(change -> new PinCommand(
                                change.pin().cid(), change.isRemoved() ? null : codec.encode(change.pin())))
                        .toList(),
                RecordChange.of(commit),
                commit.pins().stream()
                        .collect(Collectors.toMap(change -> change.pin().cid(), DerivedPin::receipt)),
                commit.writes().stream()
                        .filter(RecordCommit.Write::isQuiet)
                        .map(write -> new RecordName(write.table(), write.key()))
                        .collect(Collectors.toSet()));
    }

    /** The changes of several commits, whose pins are distinct. A record is quiet only if each of its changes is. */
    public static EntryChanges merge(List<EntryChanges> commits) {
        EntryChanges all = new EntryChanges(new ArrayList<>(), new ArrayList<>(), new HashMap<>(), new HashSet<>());
        for (EntryChanges commit : commits) {
            all.pins.addAll(commit.pins);
            all.records.addAll(commit.records);
            all.receipts.putAll(commit.receipts);
            all.quiet.addAll(commit.quiet);
        }
        commits.forEach(commit -> commit.reported().forEach(change -> all.quiet.remove(RecordName.of(change))));
        return all;
    }

    /** The changes of records that are not quiet. */
    public List<RecordChange> reported() {
        return quiet.isEmpty()
                ? records
                : records.stream()
                        .filter(change -> !quiet.contains(RecordName.of(change)))
                        .toList();
    }

    /** This entry with only some of its records. */
    public EntryChanges keeping(Predicate<RecordChange> kept) {
        return new EntryChanges(pins, records.stream().filter(kept).toList(), receipts, quiet);
    }

    /** Encodes an entry that has records. */
    public byte[] encode() {
        if (pins.isEmpty()) {
            return LogCommand.encode(List.of(new RecordCommand(records, true, false)));
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(BOTH);
        out.writeBytes(Varint.encode(pins.size()));
        for (PinCommand pin : pins) {
            pin.writeTo(out);
            out.writeBytes(ByteBuffer.allocate(Long.BYTES)
                    .putLong(receipts.getOrDefault(pin.cid(), 0L))
                    .array());
        }
        for (RecordChange change : records) {
            out.write(quiet.contains(RecordName.of(change)) ? 1 : 0);
            out.writeBytes(change.encode());
        }
        return out.toByteArray();
    }

    /** Decodes an entry; throws an unchecked exception if it is malformed or has a newer version. */
    public static EntryChanges decode(ByteBuffer entry) {
        if (RecordCommand.isEntry(entry)) {
            return new EntryChanges(List.of(), RecordCommand.decode(entry), Map.of(), Set.of());
        }
        return entry.hasRemaining() && entry.get(entry.position()) == BOTH
                ? decodeBoth(entry.position(entry.position() + 1))
                : new EntryChanges(PinCommand.decode(entry), List.of(), Map.of(), Set.of());
    }

    private static EntryChanges decodeBoth(ByteBuffer in) {
        EntryChanges all = new EntryChanges(new ArrayList<>(), new ArrayList<>(), new HashMap<>(), new HashSet<>());
        for (int left = Varint.readInt(in, in.remaining()); left > 0; left--) {
            PinCommand pin = PinCommand.readChange(in);
            all.pins.add(pin);
            all.receipts.put(pin.cid(), in.getLong());
        }
        while (in.hasRemaining()) {
            boolean isQuiet = in.get() == 1;
            RecordChange change = RecordChange.decode(in);
            all.records.add(change);
            if (isQuiet) {
                all.quiet.add(RecordName.of(change));
            }
        }
        return all;
    }
}
