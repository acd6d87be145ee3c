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
package org.pinion.cluster;

import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.informer.InformerTrigger;

/** Assembles this package: the pings and metrics that this peer publishes, and the checks on those of the others. */
final class HeartbeatModule {
    private final LocalPeer peer;
    private final OwnNode node;
    private final Measuring informers;
    private final Loops pings;

    HeartbeatModule(LocalPeer peer) {
        this.peer = peer;
        OwnMetrics metrics = new OwnMetrics(peer);
        node = new OwnNode(peer);
        informers = new Measuring(peer, metrics);
        pings = new Loops(peer, metrics, informers, node);
    }

    /** The identity of this peer's IPFS node. */
    OwnNode node() {
        return node;
    }

    void register(Registrations services) {
        services.add(InformerTrigger.class, informers);
        services.add(ProblemSource.class, new Clocks(peer));
        services.add(ProblemSource.class, new Room(peer));
    }

    void peerReady() {
        pings.start();
        informers.start();
    }

    void partsChanged() {
        informers.partsChanged();
        pings.partsChanged();
    }

    /** Counts a peer that was just reached as alive until its own pings arrive. */
    void assumeAlive(PeerId other) {
        pings.bookPing(other);
    }

    /** Publishes a ping ahead of schedule, because its content has changed. */
    void pingNow() {
        pings.pingNow();
    }

    /** Publishes the ping and all metrics ahead of schedule, for a cluster that this peer has just joined. */
    void publishAllNow() {
        pings.pingNow();
        informers.measureSoon();
    }

    void close() {
        informers.close();
        pings.close();
    }
}
