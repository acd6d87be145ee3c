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
package org.pinion.libp2p.kad;

import java.util.SplittableRandom;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.pinion.libp2p.api.DhtOptions;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Routing;
import org.pinion.libp2p.api.RoutingSettings;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.exec.Executors;

/**
 * Peer routing by the Kademlia DHT of IPFS, on private networks and on the public one. Each open routing has one thread,
 * on which its stages complete, and a second one if it has a record store.
 */
@Component(service = Routings.class)
public final class KadRoutings implements Routings {
    private final Executors executors;

    /** For {@link java.util.ServiceLoader}. */
    public KadRoutings() {
        this(Executors.onClassPath());
    }

    /** For OSGi. */
    @Activate
    public KadRoutings(@Reference Executors executors) {
        this.executors = executors;
    }

    @Override
    public Routing open(Host host, RoutingSettings settings) {
        return open(host, settings, DhtOptions.DEFAULT);
    }

    @Override
    public Routing open(Host host, RoutingSettings settings, DhtOptions options) {
        Kademlia.Means means = new Kademlia.Means(executors, new SplittableRandom(), Links::onLink);
        Kademlia routing = new Kademlia(host, settings, options, means);
        routing.start();
        return routing;
    }
}
