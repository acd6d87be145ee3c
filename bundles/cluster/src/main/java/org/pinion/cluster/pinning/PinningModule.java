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
package org.pinion.cluster.pinning;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.owners.OwnerSources;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.cluster.writes.WriteService;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.content.ContentCommitter;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.ContentWrites;
import org.pinion.toolkit.internal.OperatorPins;
import org.pinion.toolkit.internal.OwnerLookup;
import org.pinion.toolkit.internal.PinPaths;

/** Assembles this package: the {@link Pinset} service and the jobs that maintain the pin set. */
public final class PinningModule {
    private final PinsetService pinset;
    private final PinWriter pins;
    private final PinRemover remover;
    private final OwnerReconciler reconciler;
    private final OwnerReviewJob reviews;
    private final OwnerService owners;
    private final ExpiryJobs expiry;
    private final PinRecoveryJob recovery;
    private final WriteService writes;
    private final DerivedPins derived;
    private final Parts parts;

    public PinningModule(
            LocalPeer peer, ConsensusGateway gateway, PlacementModule placement, Supplier<List<OwnerSource>> sources) {
        ShardedPins shards = new ShardedPins(peer, gateway, placement.allocator());
        pins = new PinWriter(peer, gateway, placement, new OwnerSources(sources));
        remover = new PinRemover(peer, pins, shards);
        pinset = new PinsetService(peer, pins, remover, shards, placement.allocator());
        reconciler = new OwnerReconciler(peer, gateway, pins, remover);
        expiry = new ExpiryJobs(peer, pins.sources(), reconciler);
        derived = new DerivedPins(peer, gateway, pins, reconciler);
        writes = new WriteService(peer, derived, this::pinCommitted);
        reviews = new OwnerReviewJob(peer, pins, reconciler, expiry, writes);
        owners = new OwnerService(peer, pins, shards, reconciler, reviews, expiry, derived);
        recovery = new PinRecoveryJob(peer);

        parts = peer.parts();
    }

    private CompletionStage<Boolean> pinCommitted(PinOwner owner, Pin content, List<PeerId> proven) {
        return owners.pinCommitted(owner, content, proven);
    }

    public PinsetService pinset() {
        return pinset;
    }

    public PinWriter pins() {
        return pins;
    }

    public PinRemover remover() {
        return remover;
    }

    public ShardedPins shards() {
        return pinset.shards();
    }

    public void register(Registrations services) {
        services.add(Pinset.class, pinset);
        services.add(PinMerger.class, pinset);
        services.add(PinsetListener.class, reviews);
        services.add(PinsetListener.class, derived);
        services.add(PinOwners.class, owners);
        parts.provide(OwnerLookup.class, owners);
        parts.provide(OperatorPins.class, owners);
        parts.provide(ContentWrites.class, writes);
        parts.provide(ContentCommitter.class, writes);
        parts.provide(PinPaths.class, path -> pinset.resolve(pinset.unblocked(path)));
        services.add(EndpointProvider.class, new OwnerEndpoints(pinset, pins));
    }

    public void peerReady() {
        reconciler.peerReady();
        reviews.peerReady();
        expiry.peerReady();
        recovery.peerReady();
        shards().peerReady();
    }

    /** Retries failed pins now, in addition to the periodic retries. */
    public void recoverSoon() {
        recovery.recoverSoon();
    }

    public void close() {
        pinset.shards().close();
    }
}
