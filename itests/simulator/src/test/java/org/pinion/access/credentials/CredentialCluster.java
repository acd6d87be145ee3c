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
package org.pinion.access.credentials;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pinion.access.links.LinksComponent;
import org.pinion.access.users.UsersComponent;
import org.pinion.api.restapi.urls.ApiLocator;
import org.pinion.api.s3.AccessKeysComponent;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.ApiUrls;

/** Simulated peers with every {@link Kind} of credential, and the user ada, who has one pin. */
final class CredentialCluster implements AutoCloseable {
    static final Caller ADA = Caller.user("ada", Role.OWN, "token ada");
    static final Cid REPORT = Cid.parse("bafkqaatine");

    final SimulatedCluster cluster;

    CredentialCluster(SimulatedCluster.Mode mode, int peers) {
        cluster = new SimulatedCluster(mode, 1);
        cluster.joining = mode == SimulatedCluster.Mode.CRDT && peers > 1;
        cluster.start(peers).peers.forEach(CredentialCluster::startBundles);
        pause();
        peer(0).operator().call("UserAdd", "name=ada");
        peer(0).as(ADA).pin(Pin.of(REPORT, PinOptions.NONE));
        pause();
    }

    private static void startBundles(SimulatedPeer peer) {
        TestServices services = peer.process().services;
        Executors executors = peer.process().executors();
        UsersComponent users = new UsersComponent(services.context(), executors);
        services.put(Users.class, users);
        services.put(Authenticator.class, users);
        services.add(EndpointProvider.class, () -> users, Map.of());
        services.put(ContentResolver.class, new RootResolver());
        services.put(ApiUrls.class, new ApiLocator(services.context()));
        var unusedLinks = new LinksComponent(services.context(), executors);
        var unusedKeys = new AccessKeysComponent(services.context(), executors);
        services.put(Tickets.class, new Tickets(peer.process().parts, executors));
    }

    SimulatedPeer peer(int index) {
        return cluster.peer(index);
    }

    /** Starts a peer, and lets no time pass. */
    SimulatedPeer start(int index) {
        peer(index).start();
        startBundles(peer(index));
        return peer(index);
    }

    /** Long enough for the peers to notice who has come or gone. */
    void pause() {
        cluster.run(Duration.ofSeconds(30));
    }

    List<String> keys(String table) {
        return peer(0).get(ClusterRecords.class)
                .scan(table, "")
                .map(ClusterRecord::key)
                .take(Integer.MAX_VALUE);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
