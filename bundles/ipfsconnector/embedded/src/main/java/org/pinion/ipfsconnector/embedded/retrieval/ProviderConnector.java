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
package org.pinion.ipfsconnector.embedded.retrieval;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.peers.PeerLocator;
import org.pinion.ipfsconnector.embedded.peers.PrivateAddressGate;
import org.pinion.ipfsconnector.embedded.routing.TrustlessGateway;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

/** Contacts providers: over HTTP if they are gateways, otherwise by a libp2p connection. Thread-safe. */
public record ProviderConnector(
        Host host,
        BlockExchange exchange,
        PeerLocator locator,
        @Nullable GatewayFetcher gateways,
        PrivateAddressGate dialGate)
        implements ProviderSearch.Connector {
    @Override
    public CompletableFuture<Void> reach(Provider provider, Cid wanted) {
        Optional<TrustlessGateway> gateway = gateways == null
                ? Optional.empty()
                : TrustlessGateway.of(provider.id(), provider.addresses(), dialGate);
        List<Multiaddr> others = libp2pAddresses(provider);
        if (gateways == null || gateway.isEmpty()) {
            return locator.dial(provider.id(), others);
        }
        return gateways.probe(provider.id(), gateway.get(), wanted)
                .exceptionallyCompose(failure -> others.isEmpty()
                        ? CompletableFuture.failedFuture(failure)
                        : locator.dial(provider.id(), others));
    }

    private static List<Multiaddr> libp2pAddresses(Provider provider) {
        return provider.addresses().stream()
                .filter(address -> TrustlessGateway.url(address).isEmpty())
                .toList();
    }

    @Override
    public CompletableFuture<Boolean> relocate(Provider provider, BooleanSupplier needed) {
        // a record without addresses is normal, so its provider is more likely alive than one that refused
        boolean isBare = provider.addresses().isEmpty();
        return isBare || !libp2pAddresses(provider).isEmpty()
                ? locator.relocate(provider.id(), isBare, needed)
                : CompletableFuture.completedFuture(false);
    }

    @Override
    public boolean hasFailed(PeerId peer) {
        return host.lastFailure(peer).isPresent();
    }

    @Override
    public Registration prefer(PeerId peer) {
        return exchange.prefer(peer);
    }
}
