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
package org.pinion.consensus.crdt.replica;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.ProvisionalNodes;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.RemovalState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the changes of other peers so that none of them deletes content too early: not while nodes are missing, and not while a member may
 * have removed their source. When a removal arrives, it restores the pins that the removed peer has changed. Confined to the lane, except
 * where noted.
 *
 * @spec bundles/consensus/crdt/README.md "Removed peers"
 */
public final class RemoteChanges {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

    /** The member that has brought a removal announces its heads within this time. Its own unpins must not be undone. */
    private static final int MIN_POLLS = 6;

    /** The history that a removal names may be lost with the peer that wrote it. */
    private static final int MAX_POLLS = 600;

    private final Replica replica;
    private final ProvisionalNodes provisional;
    private final Context context;
    private final CatchUpUnpins.Context unpins;
    private final AtomicBoolean removalsChanged = new AtomicBoolean(true);
    private volatile String digest = RemovalState.PENDING;
    private Removals removals = new Removals(Map.of(), "");
    private @Nullable PinRestoration restoration;
    private @Nullable Cancellable timer;

    private int polls;

    /**
     * The collaborators.
     *
     * @param lane the replica's thread
     * @param isCurrent whether the replica is still in use
     * @param trust the trusted peers
     * @param agreement supplies the service, or null while it is absent
     * @param released receives the unpins that were deferred, which are not durable yet
     * @param written receives the restored pins, which are durable and have to be announced
     */
    public record Context(
            Lane lane,
            BooleanSupplier isCurrent,
            TrustPolicy trust,
            Supplier<@Nullable MemberAgreement> agreement,
            Consumer<List<PinChange>> released,
            Consumer<Replica.Written> written) {}

    /** Defers unpins at once, because the replica may have been closed during a catch-up. */
    public RemoteChanges(Replica replica, Context context) {
        this.replica = replica;
        this.context = context;
        provisional = replica.provisional();
        unpins = new CatchUpUnpins.Context(
                context.lane(), context.isCurrent(), replica::isComplete, this::mayDelete, context.released());
        replica.unpins().begin(unpins);
        checkAfter(Duration.ZERO);
    }

    /**
     * Whether to fetch the heads of a peer now. After a start the records come first, since they name the removed peers. A member that lacks
     * this peer's removals may have nodes of a removed peer, and has to undo them first. A peer that is undoing such nodes itself takes all
     * heads, because it needs the history that the removal names.
     */
    public boolean admits(PeerId announcer) {
        MemberAgreement members = context.agreement().get();
        if (members != null && members.expectsRecordsFrom(announcer)) {
            return false;
        }
        String theirs = members == null ? "" : members.offeredBy(announcer);
        return theirs.isEmpty()
                || (!removalsChanged.get()
                        && (removals.accepted().isEmpty()
                                || !voidSources().isEmpty()
                                || removalsIn(theirs).equals(removals.digest())));
    }

    private static String removalsIn(String digest) {
        return digest.split(" ", 2)[0];
    }

    /** Merges a node as {@link Replica#merge} does. {@code announcer} is null for a node that was wanted. */
    public List<PinChange> merge(DagNode node, @Nullable PeerId announcer) {
        if (!replica.unpins().isDeferring()
                && (announcer == null || !replica.missing(node).isEmpty())) {
            replica.unpins().begin(unpins);
        }
        List<PinChange> changes = replica.merge(
                        node, announcer != null, announcer == null ? null : ifProvisional(announcer))
                .changes();
        watchSources();
        return changes;
    }

    /** Starts merging the snapshot of a peer. */
    public SnapshotMerge mergeSnapshot(PeerId source) {
        return replica.snapshotMerge(ifProvisional(source));
    }

    /** Returns the source if its changes are provisional, and otherwise null. */
    private @Nullable PeerId ifProvisional(PeerId source) {
        if (isCertain() && context.trust().isTrusted(source)) {
            return null;
        }
        if (!mayDelete() || !context.trust().isTrusted(source)) {
            replica.unpins().withhold(unpins);
        }
        return source;
    }

    private boolean isCertain() {
        MemberAgreement members = context.agreement().get();
        return !removalsApply() || (members != null && members.isComplete());
    }

    private boolean mayDelete() {
        return !removalsApply()
                || (voidSources().isEmpty()
                        && MemberAgreement.allowsDeletion(context.agreement().get()));
    }

    private boolean removalsApply() {
        return !TrustInForce.trustsEverybody(context.trust());
    }

    /** As {@link RemovalState#digest}. Thread-safe. */
    public String digest() {
        return removalsChanged.get() ? RemovalState.PENDING : digest;
    }

    /** As {@link RemovalState#agreesWith}. A digest is that of the removals, and then the last node with restored pins, if there is one. */
    public boolean agreesWith(String theirs) {
        String[] parts = theirs.split(" ", 2);
        if (theirs.equals(RemovalState.PENDING) || !parts[0].equals(removalsIn(digest()))) {
            return false;
        }
        try {
            return parts.length == 1 || replica.has(Cid.parse(parts[1]).multihash());
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /** As {@link RemovalState#hasMerged}. A head is merged before the nodes below it, so the catch-up has to be over too. Thread-safe. */
    public boolean hasMerged(String history) {
        return Removals.decodeHeads(history).stream().allMatch(replica::has)
                && !replica.unpins().isDeferring();
    }

    /** Call it after the trust policy has read the change. Thread-safe. */
    public void removalsChanged() {
        removalsChanged.set(true);
        context.lane().executeAlways(() -> checkAfter(Duration.ZERO));
    }

    private void watchSources() {
        if (timer == null && !provisional.sources().isEmpty()) {
            checkAfter(POLL);
        }
    }

    private void checkAfter(Duration delay) {
        if (timer != null) {
            timer.cancel();
        }
        try {
            timer = context.lane().schedule(delay, this::check);
        } catch (RejectedExecutionException closed) {
            LOG.debug("the removals are left to the next start: {}", closed.getMessage());
        }
    }

    private void check() {
        timer = null;
        if (!context.isCurrent().getAsBoolean()) {
            return;
        }
        boolean reread = removalsChanged.get();
        try {
            if (reread) {
                digest = RemovalState.PENDING;
                removalsChanged.set(false);
                removals = Removals.read(replica.store());
                restoration = null;
            }
            Map<PeerId, Set<Multihash>> sources = voidSources();
            if (sources.isEmpty()) {
                acknowledge();
                watchSources();
            } else {
                digest = RemovalState.PENDING;
                checkAfter(restore(sources));
            }
        } catch (RuntimeException e) {
            LOG.debug("the removals of peers have to wait: {}", e.getMessage());
            removalsChanged.set(true);
            checkAfter(AFTER_FAILURE);
        }
    }

    /**
     * The sources whose changes have to be undone, with the heads up to which they were accepted. A source that has lost its trust together
     * with a new removal was admitted by the removed peer.
     */
    private Map<PeerId, Set<Multihash>> voidSources() {
        Map<PeerId, Set<Multihash>> sources = new TreeMap<>();
        for (PeerId source : provisional.sources()) {
            if (context.trust().isTrusted(source)) {
                continue;
            }
            Set<Multihash> heads = removals.accepted().get(source);
            if (heads != null) {
                sources.put(source, heads);
            } else if (!removals.accepted().isEmpty() && !isAcknowledged()) {
                sources.put(
                        source,
                        removals.accepted().values().stream()
                                .flatMap(Set::stream)
                                .collect(Collectors.toSet()));
            }
        }
        return sources;
    }

    private boolean isAcknowledged() {
        return Arrays.equals(CrdtRows.ACKNOWLEDGED_REMOVALS.get(replica.store()), digestBytes());
    }

    private byte[] digestBytes() {
        return removals.digest().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the delay until the next step. */
    private Duration restore(Map<PeerId, Set<Multihash>> sources) {
        PinRestoration running = restoration;
        if (running == null) {
            boolean hasHistory = replica.isComplete()
                    && sources.values().stream().flatMap(Set::stream).allMatch(replica::has);
            AcceptedHistory accepted = new AcceptedHistory(sources);
            if (!coversReplica(accepted) && ++polls <= (hasHistory ? MIN_POLLS : MAX_POLLS)) {
                return POLL;
            }
            running = new PinRestoration(replica, accepted, context.written());
            restoration = running;
        }
        if (!running.step()) {
            restoration = null;
            if (running.restored() > 0) {
                LOG.warn(
                        "restored {} pins that {} unpinned or changed after a removal",
                        running.restored(),
                        sources.keySet());
            }
        }
        return Duration.ZERO;
    }

    /** This is the usual case on the peer that has made the removal, which need not wait for any other. */
    private boolean coversReplica(AcceptedHistory accepted) {
        return accepted.walk(replica).allQueued(accepted::precedesAll);
    }

    private void acknowledge() {
        polls = 0;
        if (digest.equals(RemovalState.PENDING)) {
            if (!removals.accepted().isEmpty() && !isAcknowledged()) {
                replica.store()
                        .write(
                                new WriteBatch(Purpose.MAKING_ROOM).put(CrdtRows.ACKNOWLEDGED_REMOVALS, digestBytes()),
                                Datastore.Durability.LATER);
            }
            byte[] restored = CrdtRows.LAST_RESTORATION.get(replica.store());
            digest = removals.digest() + (restored == null ? "" : " " + Cid.ofBytes(restored));
            Optional.ofNullable(context.agreement().get()).ifPresent(MemberAgreement::digestChanged);
        }
        if (!provisional.sources().isEmpty() && isCertain()) {
            provisional.clear();
        }
    }
}
