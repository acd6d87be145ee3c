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
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.raft.support.Texts;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.records.RecordCommit;

/**
 * A commit with the conditions that the leader checks. The log gets only its changes.
 *
 * <pre>
 * | varint n | n times: table, prefix, first key as {@link Texts} | {@link RecordChange} | ...
 * </pre>
 *
 * @param conditions the conditions on records
 * @param records at least one change
 */
public record ConditionalCommit(List<RecordCommit.Condition> conditions, List<RecordChange> records) {

    /** Whether the stored records meet all conditions, and none of those covers a record with an unapplied change. */
    public boolean holds(Datastore store, Collection<RecordName> unapplied) {
        return conditions.stream()
                .allMatch(condition -> unapplied.stream().noneMatch(name -> name.isUnder(condition))
                        && RecordRows.holds(store, condition));
    }

    public byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Varint.encode(conditions.size()));
        conditions.forEach(condition -> Texts.write(out, condition.table(), condition.prefix(), condition.firstKey()));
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

    private static ConditionalCommit decode(ByteBuffer in) {
        List<RecordCommit.Condition> conditions = new ArrayList<>();
        for (int left = Varint.readInt(in, RecordCommit.MAX_WRITES); left > 0; left--) {
            conditions.add(new RecordCommit.Condition(Texts.read(in), Texts.read(in), Texts.read(in)));
        }
        if (!in.hasRemaining()) {
            throw new IllegalArgumentException("the commit changes no record");
        }
        return new ConditionalCommit(conditions, RecordChange.decodeAll(in));
    }
}
