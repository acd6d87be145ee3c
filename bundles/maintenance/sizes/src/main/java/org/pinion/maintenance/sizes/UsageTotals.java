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
package org.pinion.maintenance.sizes;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;

/**
 * The sums of the pin set and of each peer's pins. A sharded pin is counted through its parts. Adding a pin returns a <em>receipt</em>,
 * with which it can be subtracted when it is gone: the generation of the totals, and the positions of its sums as varints. Not thread-safe.
 */
final class UsageTotals {
    private static final int ALL = 0;
    private static final int EVERYWHERE = 1;
    private static final int FIRST_PEER = 2;

    private final int generation;
    private final List<UsageSum> sums = new ArrayList<>(List.of(new UsageSum(), new UsageSum()));
    private final List<PeerId> peers = new ArrayList<>();

    /** Empty totals, which ignore the receipts of other generations. */
    UsageTotals(int generation) {
        this.generation = generation;
    }

    byte[] add(Pin pin, @Nullable SizeRow size) {
        ByteBuffer receipt =
                ByteBuffer.allocate(6 + 5 * pin.allocations().size()).putInt(generation);
        if (pin.type() != PinType.META) {
            addTo(ALL, size, receipt);
            if (pin.isEverywhere()) {
                addTo(EVERYWHERE, size, receipt);
            } else {
                pin.allocations().forEach(peer -> addTo(positionOf(peer), size, receipt));
            }
        }
        return Arrays.copyOf(receipt.array(), receipt.position());
    }

    private void addTo(int position, @Nullable SizeRow size, ByteBuffer receipt) {
        sums.get(position).add(size, 1);
        Varint.write(position, receipt);
    }

    /** A new peer takes the position of one without pins, which no receipt names. */
    private int positionOf(PeerId peer) {
        int known = peers.indexOf(peer);
        if (known >= 0) {
            return FIRST_PEER + known;
        }
        for (int i = 0; i < peers.size(); i++) {
            if (sums.get(FIRST_PEER + i).pins == 0) {
                peers.set(i, peer);
                return FIRST_PEER + i;
            }
        }
        peers.add(peer);
        sums.add(new UsageSum());
        return sums.size() - 1;
    }

    /** Returns false if the receipt is of this generation and malformed, which leaves the totals wrong. */
    boolean subtract(byte[] receipt, @Nullable SizeRow size) {
        ByteBuffer in = ByteBuffer.wrap(receipt);
        if (in.remaining() < Integer.BYTES || in.getInt() != generation) {
            return true;
        }
        try {
            while (in.hasRemaining()) {
                sums.get(Varint.readInt(in, sums.size() - 1)).add(size, -1);
            }
            return true;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    UsageSum all() {
        return sums.get(ALL);
    }

    /** The pins that are allocated to a peer, with or without those that every peer holds. */
    UsageSum of(PeerId peer, boolean everywhere) {
        int known = peers.indexOf(peer);
        UsageSum sum = known < 0 ? new UsageSum() : new UsageSum().add(sums.get(FIRST_PEER + known));
        return everywhere ? sum.add(sums.get(EVERYWHERE)) : sum;
    }

    /** The peers that pins are allocated to. */
    List<PeerId> holders() {
        return peers.stream().filter(peer -> of(peer, false).pins > 0).toList();
    }

    /** The bytes of all copies in a cluster with that many members. */
    long replicatedBytes(int members) {
        return sums.stream()
                .skip(FIRST_PEER)
                .mapToLong(UsageSum::bytes)
                .reduce(Bytes.times(sums.get(EVERYWHERE).bytes(), members), Bytes::sum);
    }

    UsageTotals copy() {
        UsageTotals copy = new UsageTotals(generation);
        copy.peers.addAll(peers);
        copy.sums.clear();
        sums.forEach(sum -> copy.sums.add(new UsageSum().add(sum)));
        return copy;
    }

    /** The generation, the number of peers, each peer behind its length, and the sums. */
    byte[] encode() {
        int peerBytes = peers.stream().mapToInt(peer -> 5 + peer.bytes().length).sum();
        ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES + peerBytes + UsageSum.LENGTH * sums.size());
        out.putInt(generation).putInt(peers.size());
        for (PeerId peer : peers) {
            Varint.write(peer.bytes().length, out);
            out.put(peer.bytes());
        }
        sums.forEach(sum -> sum.write(out));
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Null if the value is missing or malformed. */
    static @Nullable UsageTotals decode(byte @Nullable [] value) {
        if (value == null) {
            return null;
        }
        try {
            ByteBuffer in = ByteBuffer.wrap(value);
            UsageTotals totals = new UsageTotals(in.getInt());
            for (int left = in.getInt(); left > 0; left--) {
                byte[] id = new byte[Varint.readInt(in, in.remaining())];
                in.get(id);
                totals.peers.add(PeerId.ofBytes(id));
                totals.sums.add(new UsageSum());
            }
            totals.sums.forEach(sum -> sum.read(in));
            return totals;
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return null;
        }
    }
}
