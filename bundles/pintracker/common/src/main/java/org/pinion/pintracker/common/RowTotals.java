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
package org.pinion.pintracker.common;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodePinIndex;
import org.pinion.spi.state.internal.PinGroups;

/** The number of rows in each phase, and a digest of the pinned ones. Not thread-safe; an instance is not changed once it is shared. */
final class RowTotals {
    private static final int DIGEST = TrackRow.Phase.values().length;

    private final long[] values = new long[DIGEST + 1];

    /** What a row adds to the digest. */
    static long term(Cid cid, @Nullable TrackRow row) {
        if (row == null || row.phase() != TrackRow.Phase.PINNED) {
            return 0;
        }
        return term(cid, row.recursive() ? IpfsPinStatus.RECURSIVE : IpfsPinStatus.DIRECT);
    }

    /** What a pin of the node adds to the digest. A direct pin counts twice, so that a changed mode is a difference. */
    static long term(Cid cid, IpfsPinStatus held) {
        return PinGroups.hash(cid) * (held == IpfsPinStatus.RECURSIVE ? 1 : held == IpfsPinStatus.DIRECT ? 2 : 0);
    }

    /** The sum of the terms of the node's pins. */
    static long digest(NodePinIndex.Totals node) {
        return node.digest() + node.directDigest();
    }

    long digest() {
        return values[DIGEST];
    }

    long count(TrackRow.Phase phase) {
        return values[phase.ordinal()];
    }

    void replace(Cid cid, @Nullable TrackRow before, @Nullable TrackRow now) {
        if (before != null) {
            values[before.phase().ordinal()]--;
        }
        if (now != null) {
            values[now.phase().ordinal()]++;
        }
        values[DIGEST] += term(cid, now) - term(cid, before);
    }

    RowTotals copy() {
        RowTotals copy = new RowTotals();
        System.arraycopy(values, 0, copy.values, 0, values.length);
        return copy;
    }

    byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(values.length * Long.BYTES);
        bytes.asLongBuffer().put(values);
        return bytes.array();
    }

    /** Returns null for missing or malformed bytes. */
    static @Nullable RowTotals decode(byte @Nullable [] bytes) {
        RowTotals totals = new RowTotals();
        if (bytes == null || bytes.length != totals.values.length * Long.BYTES) {
            return null;
        }
        ByteBuffer.wrap(bytes).asLongBuffer().get(totals.values);
        return totals;
    }
}
