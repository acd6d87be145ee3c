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
package org.pinion.ipfsconnector.embedded;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.network.BrowserAccess;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.providing.NodeRoutingService;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;

/** Collects the problems of the node's parts. Thread-safe. */
final class NodeProblems {
    /** How long the node may be unreachable before that is reported; a relay may be found, or a router may restart. */
    private static final Duration UNREACHABLE_GRACE = Duration.ofMinutes(5);

    /** Long enough for several attempts to connect. */
    private static final Duration DIAL_GRACE = Duration.ofMinutes(2);

    private final @Nullable IpfsNetwork publicNetwork;
    private final NodeRoutingService routes;
    private final @Nullable BrowserAccess browsers;
    private final UnreplicatedPins unreplicated;
    private final LastingProblem unreachable;
    private final LastingProblem isolated;
    private final LastingProblem keyDiffers;

    /** {@code publicNetwork} is null for a private node, which nobody outside needs to reach. */
    NodeProblems(
            @Nullable IpfsNetwork publicNetwork,
            NodeRoutingService routes,
            @Nullable BrowserAccess browsers,
            UnreplicatedPins unreplicated,
            Executors executors) {
        this.publicNetwork = publicNetwork;
        this.routes = routes;
        this.browsers = browsers;
        this.unreplicated = unreplicated;
        unreachable = new LastingProblem("ipfs-unreachable", UNREACHABLE_GRACE, executors);
        isolated = new LastingProblem("ipfs-isolated", DIAL_GRACE, executors);
        keyDiffers = new LastingProblem("ipfs-swarm-key-differs", Duration.ZERO, executors);
    }

    List<Problem> list(@Nullable NodeRepo repo) {
        List<Problem> all = new ArrayList<>(unreachable.look(
                publicNetwork == null
                        ? null
                        : publicNetwork
                                .reach()
                                .advice("the IPFS node", "ipfs_connector.embedded.announce_multiaddresses")));
        String isolation = publicNetwork == null ? "" : publicNetwork.routing().isolation();
        all.addAll(
                isolated.look(
                        isolation.isEmpty()
                                ? null
                                : isolation
                                        + "; check its uplink and DNS, and routing_bootstrap and routing_endpoints in ipfs_connector.embedded"));
        String mismatch = publicNetwork == null ? "" : publicNetwork.keyMismatch();
        all.addAll(keyDiffers.look(mismatch.isEmpty() ? null : mismatch));
        all.addAll(routes.problems());
        all.addAll(browsers == null ? List.of() : browsers.problems());
        if (repo != null) {
            all.addAll(repo.blocks().problems());
            all.addAll(repo.health().problems());
            if (repo.pins().mayHaveLocalPins()) {
                all.addAll(unreplicated.problems());
            }
        }
        return all;
    }
}
