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
package org.pinion.api.gateway;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.PinProgress;
import org.pinion.spi.ipfsnode.LocalPins;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the gateways of the cluster which pin contains a block of this peer's IPFS node. It runs on peers without a gateway too.
 */
@Component(
        name = "org.pinion.api.gateway.pins",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class PinSearchQuery implements AutoCloseable {
    static final Query<Wanted, Found> QUERY =
            new Query<>("gateway.pin-search", Wanted.class, Found.class, Duration.ofSeconds(8));

    private static final Logger LOG = LoggerFactory.getLogger(GatewayApi.PID);
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final Parts parts;

    /** The pins in {@code except} do not count, because the caller does not have them. */
    record Wanted(Cid cid, List<Cid> except) {}

    /** The root of a pin, or that no pin of the peer contains the block, or neither if the peer cannot tell. */
    record Found(@DocumentField(optional = true) @Nullable Cid pin, boolean absent) {
        static final Found ABSENT = new Found(null, true);
        static final Found UNKNOWN = new Found(null, false);
    }

    /** The services are looked up by the first query. */
    @Activate
    public PinSearchQuery(BundleContext context) {
        this.parts = new Parts(context);
        new Queries(parts).answer(QUERY, (caller, request) -> find(parts, request, false));
    }

    @Deactivate
    @Override
    public void close() {
        parts.close();
    }

    /** Looks a block up on this peer. Only this peer's own gateway serves its local pins. */
    static Found find(Parts parts, Wanted wanted, boolean withLocalPins) {
        Cid block = wanted.cid();
        try {
            NodeRetrieval node = parts.of(NodeRetrieval.class).now();
            if (node == null) {
                return besideKubo(parts, block);
            }
            PinState pins = parts.of(PinState.class).get();
            Part<LocalPins> local = parts.of(LocalPins.class);
            // The node also has pins that are in the trash.
            Predicate<Cid> isServed =
                    root -> pins.get(root).filter(PinnedContent::isRecursive).isPresent()
                            || (withLocalPins
                                    && local.get()
                                            .get(root)
                                            .filter(PinnedContent::isRecursive)
                                            .isPresent());
            return node.findPin(block, isServed.and(root -> !wanted.except().contains(root)), LIMIT)
                    .map(root -> new Found(root, false))
                    .orElse(Found.ABSENT);
        } catch (ClusterException unknown) {
            LOG.debug("looking up the pin of {} failed: {}", block, unknown.getMessage());
            return Found.UNKNOWN;
        }
    }

    /** Kubo can name the pin of a block only by walking all pins, so it is asked just whether it stores the block. */
    private static Found besideKubo(Parts parts, Cid block) {
        boolean lacksBlock = parts.of(IpfsConnector.class).now() instanceof PinProgress node
                && !Waits.awaitOrCancel(node.hasRoot(block), LIMIT, "asking the IPFS node for " + block);
        return lacksBlock ? Found.ABSENT : Found.UNKNOWN;
    }
}
