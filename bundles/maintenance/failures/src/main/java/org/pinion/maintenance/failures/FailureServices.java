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
package org.pinion.maintenance.failures;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.query.Queries;

/** The services that this bundle uses. Each may be absent for a while. */
record FailureServices(
        PeerId self,
        Executors executors,
        Part<Datastore> store,
        Part<PinState> pins,
        Part<PinTracker> tracker,
        Part<IpfsConnector> ipfs,
        Part<Pinset> pinset,
        Part<PinStatuses> statuses,
        Part<RpcClient> rpc,
        Queries queries,
        Part<PeerNames> names,
        Part<EventLog> events) {
    static FailureServices of(PeerId self, Executors executors, Parts parts) {
        return new FailureServices(
                self,
                executors,
                parts.of(Datastore.class),
                parts.of(PinState.class),
                parts.of(PinTracker.class),
                parts.of(IpfsConnector.class),
                parts.of(Pinset.class),
                parts.of(PinStatuses.class),
                parts.of(RpcClient.class),
                new Queries(parts),
                parts.of(PeerNames.class),
                parts.of(EventLog.class));
    }

    /** The names of peers, sorted. */
    List<String> namesOf(Collection<PeerId> peers) {
        return peers.stream().map(names.get()::name).sorted().toList();
    }

    void publish(String type, Cid cid, String message) {
        EventLog log = events.now();
        if (log != null) {
            log.publish(new Event(type, Map.of("cid", cid, "message", message)));
        }
    }
}
