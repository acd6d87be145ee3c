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
package org.pinion.cluster.placement;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.HeldVersion;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.placement.CopyState;

/**
 * What one peer reports about one pin, reduced to what a survey needs. It is part of the response to {@code pins.copies}.
 *
 * @param state the state of its version of the pin
 * @param unavailable whether its copy is on a disk that it cannot read now
 * @param checked false if the peer did not respond or could not ask its IPFS node
 * @param listed whether the peer's pin set has the pin
 * @param created the timestamp of its version in seconds since 1970; 0 if there is none
 * @param holders a digest of the allocations of its version
 * @param direct whether its version is known to be a direct pin
 */
record CopyReport(
        CopyState state,
        boolean unavailable,
        boolean checked,
        boolean listed,
        long created,
        long holders,
        @DocumentField(optional = true) boolean direct) {
    static final CopyReport NONE = new CopyReport(CopyState.UNKNOWN, false, false, false, 0, 0, false);

    static CopyReport of(@Nullable PinInfo info, boolean direct) {
        if (info == null) {
            return NONE;
        }
        PeerPinStatus status = info.status();
        boolean unavailable = status.error().startsWith(PinErrors.COPY_UNAVAILABLE);
        return new CopyReport(
                unavailable ? CopyState.UNKNOWN : CopyState.of(status.status(), status.error(), status.attemptCount()),
                unavailable,
                unavailable || status.status() != TrackerStatus.CLUSTER_ERROR,
                status.status() != TrackerStatus.UNPINNED,
                HeldVersion.seconds(info.created()),
                digest(info.allocations()),
                direct);
    }

    /** The state of the copy. It is unknown for an older version, which may have been direct where this one is recursive. */
    CopyState stateOf(Pin pin) {
        return new HeldVersion(created, direct).covers(pin) ? state : CopyState.UNKNOWN;
    }

    /** Whether the peer has this version of the pin. */
    boolean confirms(Pin pin) {
        return listed && new HeldVersion(created, direct).matches(pin) && holders == digest(pin.allocations());
    }

    private static long digest(List<PeerId> peers) {
        long sum = 0;
        for (PeerId peer : Set.copyOf(peers)) {
            sum += ByteBuffer.wrap(Multihash.sha256(peer.bytes()).digest()).getLong();
        }
        return sum;
    }
}
