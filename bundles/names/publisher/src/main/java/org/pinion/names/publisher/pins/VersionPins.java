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
package org.pinion.names.publisher.pins;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Waits;
import org.pinion.names.publisher.store.VersionHistory;
import org.pinion.names.publisher.store.VersionPolicy;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.RequestedPins;
import org.pinion.spi.cluster.PinClaims;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.RequestedPinStore;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the pin set in step with the versions. A pin that a version adds carries {@link PinClaims#MARKER}, and only such pins are
 * ever removed, so whoever else has pinned the same CID keeps it. Thread-safe; all but the listener's methods may block.
 */
public final class VersionPins implements PinsetListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_REMEMBERED = 1024;

    /** A version can arrive before its pin. Pinning it again at once would compete with that pin for the allocations. */
    private static final Duration ARRIVAL_TIME = Duration.ofSeconds(30);

    private final Part<Pinset> pinset;
    private final Part<RequestedPinStore> requested;
    private final PinClaims claims;
    private final Executors executors;
    private final Runnable onLoss;
    private final Map<Cid, Pin> removed = Collections.synchronizedMap(recent());
    private final Map<Cid, Long> missingSinceNanos = Collections.synchronizedMap(recent());

    /** {@code onLoss} runs when a claimed pin was removed, as a peer of IPFS Cluster can do. It must not block. */
    public VersionPins(Parts parts, PinClaims claims, Executors executors, Runnable onLoss) {
        pinset = parts.of(Pinset.class);
        requested = parts.of(RequestedPinStore.class);
        this.claims = claims;
        this.executors = executors;
        this.onLoss = onLoss;
    }

    private static <V> Map<Cid, V> recent() {
        return new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<Cid, V> eldest) {
                return size() > MAX_REMEMBERED;
            }
        };
    }

    @Override
    public void pinned(Pin pin) {
        // Only removals matter.
    }

    @Override
    public void unpinned(Pin pin) {
        boolean claimed = claims.claim(pin.cid()).isPresent();
        if (claimed || isMarked(pin)) {
            removed.put(pin.cid(), pin);
        }
        if (claimed) {
            onLoss.run();
        }
    }

    private static boolean isMarked(Pin pin) {
        return pin.options().metadata().containsKey(PinClaims.MARKER);
    }

    private static boolean isRequested(Pin pin) {
        return pin.options().metadata().containsKey(RequestedPins.METADATA_KEY);
    }

    /** Whether a pin may go at any time: it has expired, or only the requests of users hold it. */
    private boolean isTransient(Pin pin) {
        return pin.isExpired(executors.clock().instant())
                || (isRequested(pin) && !pin.options().metadata().containsKey(RequestedPins.OPERATOR_KEY));
    }

    /** Whether the CID is in the pin set. */
    public boolean isPinned(Cid cid) {
        return pinset.get().get(cid).isPresent();
    }

    /**
     * Returns the pin of a claimed CID, after making it or strengthening it as the policy requires. A new pin prefers the holders of
     * the live version, which lack only the blocks that have changed.
     *
     * @param holders peers that have the content already, and come first
     */
    public Pin ensure(VersionHistory history, Cid cid, VersionPolicy policy, List<PeerId> holders) {
        Pinset pins = pinset.get();
        Pin existing = pins.get(cid).orElse(null);
        if (existing != null && existing.type() != PinType.DATA) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    cid + " is sharded content, which a name cannot keep; add it without --shard");
        }
        if (existing == null || isTransient(existing)) {
            Pin earlier = existing != null ? existing : removed.get(cid);
            List<PeerId> preferred = Stream.of(
                            holders,
                            earlier == null ? List.<PeerId>of() : earlier.allocations(),
                            history.live()
                                    .flatMap(live -> pins.get(live.cid()))
                                    .map(Pin::allocations)
                                    .orElse(List.of()))
                    .flatMap(List::stream)
                    .distinct()
                    .toList();
            return pin(
                    cid,
                    PinOptions.builder()
                            .name(history.name())
                            .metadata(Map.of(PinClaims.MARKER, "name"))
                            .replication(policy.replicationMin(), policy.replicationMax())
                            .userAllocations(preferred));
        }
        PinOptions options = existing.options();
        int min = policy.replicationMin();
        if (!existing.isEverywhere() && (min < 0 || min > options.replicationMin())) {
            int max = min < 0 ? min : Math.max(min, Math.max(policy.replicationMax(), options.replicationMax()));
            return pin(cid, options.toBuilder().replication(min, max));
        }
        return existing.maxDepth() < 0 ? existing : pin(cid, options.toBuilder());
    }

    private Pin pin(Cid cid, PinOptions.Builder options) {
        Pin wanted = Pin.of(cid, options.mode(PinMode.RECURSIVE).pinUpdate(null).build());
        Pin pin = Waits.await(pinset.get().pin(wanted), TIMEOUT, "pinning " + cid);
        removed.remove(cid);
        return pin;
    }

    /** Pins the kept versions again whose pins were removed or have expired; false if a missing one may still arrive. */
    public boolean restore(VersionHistory history) {
        boolean complete = true;
        for (Cid cid : history.kept()) {
            Pin pin = pinset.get().get(cid).orElse(null);
            if (pin == null && !removed.containsKey(cid) && !isOverdue(cid)) {
                complete = false;
                continue;
            }
            if (pin == null || isTransient(pin)) {
                ensure(history, cid, history.policy().orElseThrow(), List.of());
                LOG.warn(
                        "{} was unpinned or has expired, but is a version of {}; it is pinned again",
                        cid,
                        history.name());
            }
            missingSinceNanos.remove(cid);
        }
        return complete;
    }

    private boolean isOverdue(Cid cid) {
        long now = executors.nanoTime();
        return now - missingSinceNanos.computeIfAbsent(cid, absent -> now) >= ARRIVAL_TIME.toNanos();
    }

    /** Unpins the former versions and failed attempts of a name that nothing else needs. */
    public void release(VersionHistory history) {
        Set<Cid> cids = new HashSet<>();
        history.allVersions().forEach(version -> cids.add(version.cid()));
        history.attempts().forEach(attempt -> cids.add(attempt.cid()));
        for (Cid cid : cids) {
            if (claims.claim(cid).isEmpty()) {
                pinset.get().get(cid).filter(VersionPins::isMarked).ifPresent(pin -> release(history.name(), pin));
            }
        }
    }

    /** An unpin would end the requests of users, so a pin that has some is left to them. */
    private void release(String name, Pin pin) {
        if (!isRequested(pin)) {
            Waits.await(requested.get().remove(pin.cid()), TIMEOUT, "unpinning " + pin.cid());
            LOG.info("unpinned {}: {} no longer needs it", pin.cid(), name);
            return;
        }
        Map<String, String> metadata = new TreeMap<>(pin.options().metadata());
        if (metadata.remove(RequestedPins.OPERATOR_KEY) != null) {
            metadata.remove(PinClaims.MARKER);
            Pin users = pin.withAllocations(List.of())
                    .withOptions(pin.options().toBuilder().metadata(metadata).build());
            Waits.await(requested.get().write(users), TIMEOUT, "releasing " + pin.cid());
        }
    }
}
