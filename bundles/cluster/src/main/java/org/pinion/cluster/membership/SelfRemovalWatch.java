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
package org.pinion.cluster.membership;

import java.time.Duration;
import java.util.List;
import org.pinion.cluster.common.ClusterLog;
import org.pinion.cluster.common.IntervalTimer;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shuts this peer down once it is no longer a member. Checks every {@code peer_watch_interval}; fields belong to the lane. */
final class SelfRemovalWatch {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration FALLBACK = Duration.ofSeconds(15);

    private final PeerId self;
    private final Part<Consensus> consensus;
    private final Lane lane;
    private final IntervalTimer timer;
    private final Runnable shutdown;

    SelfRemovalWatch(LocalPeer peer, Lane lane, Runnable shutdown) {
        self = peer.id();
        consensus = peer.part(Consensus.class);
        this.lane = lane;
        timer = new IntervalTimer(peer, lane, ClusterSettings::peerWatchInterval, FALLBACK);
        this.shutdown = shutdown;
    }

    void checkNow() {
        lane.executeAlways(this::check);
    }

    /** Starts the checks before the peer is ready, because a peer that was removed while offline never becomes ready. */
    void partsChanged() {
        lane.executeAlways(() -> {
            if (timer.isOutdated()) {
                timer.schedule(this::check);
            }
        });
    }

    private void check() {
        List<PeerId> members = members();
        if (!members.isEmpty() && !members.contains(self)) {
            ClusterLog.removed();
            shutdown.run();
        } else {
            timer.schedule(this::check);
        }
    }

    private List<PeerId> members() {
        Consensus current = consensus.now();
        try {
            return current == null ? List.of() : current.peers();
        } catch (RuntimeException e) {
            LOG.debug("cannot list the members", e);
            return List.of();
        }
    }
}
