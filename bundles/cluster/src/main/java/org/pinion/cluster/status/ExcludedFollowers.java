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
package org.pinion.cluster.status;

import java.util.TreeMap;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** Shows a follower that gets no content as {@code remote}. Its own tracker cannot know that, and would show a pin as being fetched for ever. Any thread. */
record ExcludedFollowers(Part<MemberSnapshots> members) {
    GlobalPinInfo mark(GlobalPinInfo info) {
        MemberSnapshots known = members.now();
        if (known == null || info.peers().values().stream().noneMatch(ExcludedFollowers::isFetching)) {
            return info;
        }
        MembershipSnapshot snapshot = known.snapshot();
        TreeMap<PeerId, PeerPinStatus> peers = new TreeMap<>(info.peers());
        peers.replaceAll((peer, status) -> {
            MemberState state = snapshot.of(peer);
            return isFetching(status) && state.role() == MemberState.Role.FOLLOWER && !state.mayHoldContent()
                    ? PendingPins.shownAs(TrackerStatus.REMOTE, status)
                    : status;
        });
        return new GlobalPinInfo(
                info.cid(), info.name(), info.allocations(), info.origins(), info.created(), info.metadata(), peers);
    }

    private static boolean isFetching(PeerPinStatus status) {
        return status.status() == TrackerStatus.PIN_QUEUED
                || status.status() == TrackerStatus.PINNING
                || status.status() == TrackerStatus.PIN_ERROR;
    }
}
