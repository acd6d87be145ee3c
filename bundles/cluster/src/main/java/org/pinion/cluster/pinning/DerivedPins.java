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

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.owners.Ownership;
import org.pinion.cluster.writes.FirstPins;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.internal.DerivedPinListener;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.records.RecordQuorum;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the pins that begin or end with their only owner, for the commit of that owner's records. Any other pin is left to the review, so a
 * doubt here never fails a write. Any thread; blocks on the disk.
 *
 * @spec bundles/cluster/pin-owners.md "A write"
 */
final class DerivedPins implements FirstPins, PinsetListener, DerivedPinListener {
    /** Only what a holder has pinned reaches its trash, so a pin has to last until the holders have tracked it. */
    private static final Duration MIN_AGE = Duration.ofSeconds(5);

    private static final int MAX_OFFERED = 16_384;
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final InstantSource clock;
    private final Part<RecordQuorum> quorum;

    private final ConsensusGateway gateway;
    private final PinWriter pins;
    private final OwnerReconciler reconciler;
    private final Part<AuditLog> audit;

    /** The pins whose removals this peer has derived, and therefore audits. */
    private final Set<Cid> offered = Collections.synchronizedSet(BoundedMap.newSet(MAX_OFFERED));

    DerivedPins(LocalPeer peer, ConsensusGateway gateway, PinWriter pins, OwnerReconciler reconciler) {
        clock = peer.executors().clock();
        quorum = peer.part(RecordQuorum.class);

        audit = peer.part(AuditLog.class);
        this.gateway = gateway;
        this.pins = pins;
        this.reconciler = reconciler;
    }

    boolean isSupported() {
        RecordQuorum records = quorum.now();
        return records != null && records.commitsPins() && gateway.acceptsWrites();
    }

    @Override
    public Optional<DerivedPin> firstPin(PinOwner owner, Pin content, long receipt) {
        if (!isSupported()) {
            return Optional.empty();
        }
        try {
            PinVersions versions = gateway.read(content.cid());
            if (versions.stored() != null) {
                return Optional.empty();
            }
            Ownership ownership = new Ownership(versions, null, List.of(owner), Map.of(), false);
            pins.refuseIfBlocked(ownership);
            Pin derived = pins.derive(ownership, content.withTimestamp(clock.instant()));
            return Optional.of(
                    new DerivedPin(pins.placeNew(ownership, PinWriter.placedLike(derived, content)), false, receipt));
        } catch (ClusterException e) {
            LOG.debug("the pin of {} will follow its commit: {}", content.cid(), e.getMessage());
            return Optional.empty();
        }
    }

    /** See {@link org.pinion.spi.owner.PinOwners#removalWith}. */
    Optional<DerivedPin> removalWith(Cid cid, OwnerId owner) {
        if (!isSupported() || !reconciler.isActive() || !reconciler.mayRemove()) {
            return Optional.empty();
        }
        return Optional.ofNullable(gateway.read(cid).stored())
                .filter(pin -> pin.type() == PinType.DATA
                        && isOldEnough(pin)
                        && OwnerMarks.of(pin).equals(new OwnerMarks(List.of(owner), null, false)))
                .filter(pin -> pins.sources().all().stream()
                        .allMatch(source -> source.kind().equals(owner.kind())
                                || !source.mayOwn(cid)
                                || source.owners(cid).isEmpty()))
                .map(this::offerRemoval);
    }

    private DerivedPin offerRemoval(Pin pin) {
        offered.add(pin.cid());
        return new DerivedPin(pin, true, 0);
    }

    private boolean isOldEnough(Pin pin) {
        Instant made = pin.timestamp();
        return made != null && made.plus(MIN_AGE).isBefore(clock.instant());
    }

    @Override
    public void derived(DerivedPin change) {
        Pin pin = change.pin();
        if (change.isRemoved() && offered.remove(pin.cid())) {
            PinRemover.report(
                    audit.now(),
                    pin.cid(),
                    PinRemover.withoutOwners(OwnerMarks.of(pin).listed()));
        }
    }

    @Override
    public void pinned(Pin pin) {
        // A removal that was offered before this change is rejected.
        offered.remove(pin.cid());
    }

    @Override
    public void unpinned(Pin pin) {
        offered.remove(pin.cid());
    }
}
