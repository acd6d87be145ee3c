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
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.PinWrite.Intent;
import org.pinion.spi.state.internal.PinCodec;

/**
 * A change of the pin set with the condition under which the leader accepts it. Only the change enters the log, so
 * replay stays idempotent.
 *
 * <pre>
 * request: | 3 | {@link PinCommand change} | varint n | n bytes of the expected digest | change | ...
 * </pre>
 *
 * @param change the change
 * @param expected the SHA2-256 multihash of the stored pin as protobuf; empty if there must be no pin
 * @param accepted the outcome, which the submitting peer sets before it completes the write
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ConditionalCommand(PinCommand change, byte[] expected, CompletableFuture<Boolean> accepted)
        implements LogCommand {
    private static final int VERSION = 3;

    public static ConditionalCommand of(PinWrite write, PinCodec codec) {
        byte[] value = write.intent() == Intent.REMOVE ? null : codec.encode(write.pin());
        return new ConditionalCommand(
                new PinCommand(write.pin().cid(), value),
                digest(write.read().stored(), codec),
                new CompletableFuture<>());
    }

    static boolean isStored(PinStorage storage, Cid cid, byte[] expected) {
        return Arrays.equals(digest(storage.pins().get(cid).orElse(null), storage.codec()), expected);
    }

    static byte[] digest(@Nullable Pin pin, PinCodec codec) {
        return pin == null ? new byte[0] : Multihash.sha256(codec.encode(pin)).bytes();
    }

    /** Returns the positions of the commands whose conditions hold and whose CIDs are not in flight, one per CID. */
    public static BitSet check(List<ConditionalCommand> group, PinStorage storage, Set<Cid> inFlight) {
        BitSet accepted = new BitSet();
        Set<Cid> changed = new HashSet<>();
        for (int i = 0; i < group.size(); i++) {
            Cid cid = group.get(i).change.cid();

            accepted.set(
                    i, !inFlight.contains(cid) && isStored(storage, cid, group.get(i).expected) && changed.add(cid));
        }
        return accepted;
    }

    /** Returns the changes at the given positions. */
    public static List<PinCommand> changes(List<ConditionalCommand> group, BitSet positions) {
        return positions.stream().mapToObj(i -> group.get(i).change).toList();
    }

    /** The inverse of {@link #changes}: returns the positions from which the changes of an entry were taken. */
    public static BitSet positions(List<ConditionalCommand> group, List<PinCommand> entry) {
        BitSet positions = new BitSet();
        int next = 0;
        for (int i = 0; i < group.size() && next < entry.size(); i++) {
            PinCommand change = group.get(i).change;
            if (change.cid().equals(entry.get(next).cid())
                    && Arrays.equals(change.value(), entry.get(next).value())) {
                positions.set(i);
                next++;
            }
        }
        return positions;
    }

    /** Encodes a request, which may be empty. */
    public static byte[] encode(List<ConditionalCommand> group) {
        return group.isEmpty() ? new byte[] {VERSION} : LogCommand.encode(group);
    }

    /** Decodes a request; throws {@link IllegalArgumentException} if it is malformed. */
    public static List<ConditionalCommand> decode(ByteBuffer request) {
        if (!request.hasRemaining() || request.get() != VERSION) {
            throw new IllegalArgumentException("the conditional write is empty or has an unknown version");
        }
        List<ConditionalCommand> group = new ArrayList<>();
        while (request.hasRemaining()) {
            group.add(new ConditionalCommand(
                    PinCommand.readChange(request), PinCommand.read(request), new CompletableFuture<>()));
        }
        return group;
    }

    @Override
    public int entryVersion() {
        return VERSION;
    }

    @Override
    public String subject() {
        return change.subject();
    }

    @Override
    public int bytes() {
        return change.bytes() + 1 + expected.length;
    }

    @Override
    public void writeTo(ByteArrayOutputStream out) {
        change.writeTo(out);
        PinCommand.write(out, expected);
    }
}
