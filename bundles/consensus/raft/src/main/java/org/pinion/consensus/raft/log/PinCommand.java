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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Varint;

/**
 * One change of the pin set. A log entry holds several. Each carries the whole pin, so changes are independent of each
 * other and idempotent.
 *
 * <pre>
 * entry:  | version 1 | change | change | ...
 * change: | 1 = pin, 2 = unpin | CID | pin only: varint n | n bytes of the pin as protobuf |
 * </pre>
 *
 * @param cid the pin's CID
 * @param value the pin as {@code PinCodec} encodes it, or null for an unpin
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PinCommand(Cid cid, byte @Nullable [] value) implements LogCommand {
    private static final int VERSION = 1;
    private static final int PIN = 1;
    private static final int UNPIN = 2;
    private static final int OVERHEAD = 12;

    @Override
    public int entryVersion() {
        return VERSION;
    }

    @Override
    public String subject() {
        return "pin " + cid;
    }

    @Override
    public int bytes() {
        return OVERHEAD + cid.bytes().length + (value == null ? 0 : value.length);
    }

    @Override
    public void writeTo(ByteArrayOutputStream out) {
        out.write(value == null ? UNPIN : PIN);
        out.writeBytes(cid.bytes());
        if (value != null) {
            write(out, value);
        }
    }

    /**
     * Returns the end of the longest run of changes with distinct CIDs; a batch is staged against the stored state
     * only.
     */
    public static int endOfDistinct(List<PinCommand> changes, int from) {
        Set<Cid> seen = new HashSet<>();
        int to = from;
        while (to < changes.size() && seen.add(changes.get(to).cid())) {
            to++;
        }
        return to;
    }

    /**
     * Decodes a log entry.
     *
     * @throws IllegalArgumentException if it is malformed or has a newer version
     */
    public static List<PinCommand> decode(ByteBuffer entry) {
        if (!entry.hasRemaining() || entry.get() != VERSION) {
            throw new IllegalArgumentException("the log entry is empty or has an unknown version");
        }
        List<PinCommand> changes = new ArrayList<>();
        while (entry.hasRemaining()) {
            changes.add(readChange(entry));
        }
        return changes;
    }

    static PinCommand readChange(ByteBuffer entry) {
        int kind = entry.get();
        Cid cid = Cid.read(entry);
        return switch (kind) {
            case PIN -> new PinCommand(cid, read(entry));
            case UNPIN -> new PinCommand(cid, null);
            default -> throw new IllegalArgumentException("change of unknown kind " + kind);
        };
    }

    static void write(ByteArrayOutputStream out, byte[] bytes) {
        out.writeBytes(Varint.encode(bytes.length));
        out.writeBytes(bytes);
    }

    static byte[] read(ByteBuffer entry) {
        byte[] bytes = new byte[Varint.readInt(entry, entry.remaining())];
        entry.get(bytes);
        return bytes;
    }
}
