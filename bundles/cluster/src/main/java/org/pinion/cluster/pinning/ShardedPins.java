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
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.WriteConflictException;
import org.pinion.cluster.owners.PinDerivation;
import org.pinion.cluster.placement.PinAllocator;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.spi.state.internal.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of sharded content, whose owners are the roots that list them. Files with a common prefix share their first shards, so a shard is
 * unpinned only if every other cluster DAG could be read and none lists it. Shards in doubt are retained and checked
 * again later. One removal runs at a time.
 */
public final class ShardedPins {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration READ = Duration.ofSeconds(10);
    private static final Duration READ_OWN = Duration.ofMinutes(2);

    private static final int MAX_ATTEMPTS = 5;
    private static final int MAX_CALLS = 1024;
    /** Shards are pinned before the DAG that lists them, so younger shards may belong to an add that is in progress. */
    private static final Duration ADDING = Duration.ofMinutes(10);

    private final Executors executors;
    private final ConsensusGateway gateway;
    private final PinAllocator allocator;
    private final Part<ClusterConfig> config;
    private final Part<PinState> state;
    private final Part<IpfsBlocks> blocks;
    private final Part<PinIndexes> indexes;
    private final ShardIndex index;
    private final Workers workers;
    private final ShardCleanupJob cleanup;

    public ShardedPins(LocalPeer peer, ConsensusGateway gateway, PinAllocator allocator) {
        this.allocator = allocator;
        config = peer.part(ClusterConfig.class);
        executors = peer.executors();
        this.gateway = gateway;
        state = peer.part(PinState.class);
        blocks = peer.part(IpfsBlocks.class);
        indexes = peer.part(PinIndexes.class);
        index = new ShardIndex(peer);
        workers = executors.workers("cluster.shards", 1, MAX_CALLS);
        cleanup = new ShardCleanupJob(peer, gateway, this, workers);
    }

    /**
     * The result of a search for unused shards.
     *
     * @param free the shards that no other content uses
     * @param unread a cluster DAG that could not be read, in which case no shard is known to be unused; null if all
     *     were read
     */
    record Usage(Set<Cid> free, @Nullable Cid unread) {}

    /** The shards of sharded content that are in the pin set, its cluster DAG and, last, the meta pin itself. */
    public CompletionStage<List<Pin>> all(Pin meta) {
        Cid reference = meta.reference();
        if (reference == null) {
            throw PinRules.refused("metaPin.Reference is unset");
        }
        PinState state = this.state.get();
        Pin dag = state.get(reference)
                .orElseThrow(() -> PinRules.refused(
                        "could not get clusterDAG pin from state. Malformed pin?: " + PinRules.NOT_PINNED));
        return blocks.get().getBlock(reference).handle((block, failure) -> {
            if (failure != null) {
                throw PinRules.refused("error reading clusterDAG block from ipfs: "
                        + ClusterException.of(failure).getMessage());
            }
            List<Pin> all = new ArrayList<>();
            try {
                DagLinks.of(reference, block).forEach(shard -> state.get(shard).ifPresent(all::add));
            } catch (IllegalArgumentException e) {
                throw PinRules.refused("error parsing clusterDAG block: " + e.getMessage());
            }
            all.add(dag);
            all.add(meta);
            return all;
        });
    }

    /** Whether a pin is a shard or a cluster DAG. It lives as long as a root needs it, whatever its own expiry says. */
    public static boolean isPart(Pin pin) {
        return pin.type() == PinType.SHARD || pin.type() == PinType.CLUSTER_DAG;
    }

    static Pin withoutExpiry(Pin pin) {
        return pin.withOptions(pin.options().toBuilder().expireAt(null).build());
    }

    /** The roots whose content includes a part. It reads every cluster DAG, and blocks. */
    List<Pin> roots(Pin part) {
        return indexes.get()
                .find(PinQuery.ALL.withTypes(Set.of(PinType.META)), null)
                .filter(pin ->
                        readAll(pin, READ).stream().anyMatch(one -> one.cid().equals(part.cid())))
                .take(Integer.MAX_VALUE);
    }

    private List<Pin> readAll(Pin meta, Duration limit) {
        return Waits.await(all(meta), limit, "reading the cluster DAG of " + meta.cid());
    }

    /**
     * Writes the parts of a root again, and then runs the write of the root. Under CRDT that write survives a concurrent unpin, so the parts
     * must too. Those that would expire before the root lose their expiry, which other releases heed, and those with a lower minimum get the root's.
     */
    CompletionStage<Pin> afterRenewing(Pin root, Supplier<CompletionStage<Pin>> write) {
        if (root.type() != PinType.META) {
            return write.get();
        }
        Instant end = Objects.requireNonNullElse(root.options().expireAt(), Instant.MAX)
                .truncatedTo(ChronoUnit.SECONDS);
        return workers.<CompletionStage<Pin>>call("too many concurrent calls", () -> {
                    readableParts(root)
                            .forEach(part -> rewrite(
                                    part,
                                    PinWrite.Intent.OPERATOR,
                                    stored -> withAtLeast(
                                            stored.isExpired(end) ? withoutExpiry(stored) : stored,
                                            root.options().replicationMin())));
                    return write.get();
                })
                .thenCompose(written -> written);
    }

    /** A part with holders for a higher minimum, as far as there are peers. The replica controller adds the others. */
    Pin withAtLeast(Pin part, int minimum) {
        Pin raised = PinDerivation.withAtLeast(part, minimum);
        try {
            return raised.allocations().size() >= minimum || raised.equals(part)
                    ? raised
                    : allocator
                            .allocate(raised, part, Set.of(), config.get().settings())
                            .pin();
        } catch (ClusterException e) {
            LOG.debug("the shard {} gets its further holders later", part.cid(), e);
            return raised;
        }
    }

    /** A root can be changed while its cluster DAG cannot be read. */
    private List<Pin> readableParts(Pin root) {
        try {
            return readAll(root, READ).stream().filter(ShardedPins::isPart).toList();
        } catch (ClusterException e) {
            LOG.warn("the shards of {} are not written again with it: {}", root.cid(), e.getMessage());
            return List.of();
        }
    }

    /** Unpins sharded content, beginning with {@code removeRoot}; completes with its meta pin. */
    CompletionStage<Pin> unpin(Pin meta, Supplier<CompletionStage<Pin>> removeRoot) {
        return workers.call("too many concurrent calls", () -> unpinNow(meta, removeRoot));
    }

    private Pin unpinNow(Pin meta, Supplier<CompletionStage<Pin>> removeRoot) {
        List<Pin> all = readAll(meta, READ_OWN);
        List<Pin> shards = all.subList(0, all.size() - 2);
        Pin dag = all.get(all.size() - 2);
        Usage look = findUnused(shards, dag.cid());
        List<Pin> free = new ArrayList<>();
        List<Cid> kept = new ArrayList<>();
        for (Pin shard : shards) {
            boolean unknown = look.unread != null || isBeingAdded(shard, dag.timestamp());
            if (unknown) {
                kept.add(shard.cid());
            } else if (look.free.contains(shard.cid())) {
                free.add(shard);
            }
        }
        // The root goes first, because a new owner can still prevent that.
        // After a crash, the recorded parts follow later.
        retain(all.stream().filter(ShardedPins::isPart).map(Pin::cid).toList());
        BlockingWaits.awaitWrite(removeRoot.get());
        if (!kept.isEmpty()) {
            LOG.warn(
                    "{} of {} shards of {} stay pinned for now: {}; they are checked again every state_sync_interval",
                    kept.size(),
                    shards.size(),
                    meta.cid(),
                    look.unread == null
                            ? "an add in progress may use them"
                            : "other content may use them, but cluster DAG " + look.unread + " cannot be read");
        }

        free.forEach(this::unpinAndWait);
        unpinAndWait(dag);

        return meta;
    }

    boolean unpinAndWait(Pin part) {
        return rewrite(part, PinWrite.Intent.REMOVE, stored -> stored);
    }

    /** Changes a part in spite of concurrent moves. Returns false if it was removed, or pinned again by an add, since it was listed. */
    private boolean rewrite(Pin part, PinWrite.Intent intent, UnaryOperator<Pin> change) {
        for (int attempt = 1; ; attempt++) {
            PinVersions read = gateway.read(part.cid());
            Pin stored = read.stored();
            if (stored == null || !Objects.equals(stored.timestamp(), part.timestamp())) {
                return false;
            }
            try {
                BlockingWaits.awaitWrite(gateway.write(new PinWrite(read, change.apply(stored), intent)));
                return true;
            } catch (WriteConflictException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Whether a shard was pinned recently, and later than the DAG that is known to list it. */
    boolean isBeingAdded(Pin shard, @Nullable Instant listed) {
        Instant pinned = shard.timestamp();
        return pinned != null
                && (listed == null || pinned.isAfter(listed))
                && pinned.isAfter(executors.clock().instant().minus(ADDING));
    }

    /** Finds the shards that no cluster DAG lists except {@code own}. Call it on the worker. */
    Usage findUnused(List<Pin> shards, @Nullable Cid own) {
        Cid unread = shards.isEmpty() ? null : index.update();
        if (unread != null) {
            return new Usage(Set.of(), unread);
        }
        return new Usage(
                shards.stream()
                        .map(Pin::cid)
                        .filter(shard -> index.dagsOf(shard)
                                .filter(dag -> !Objects.equals(dag, own))
                                .take(1)
                                .isEmpty())
                        .collect(Collectors.toSet()),
                null);
    }

    /** Records parts that may have no root, so that they are checked again later. */
    public void retain(List<Cid> parts) {
        cleanup.retain(parts);
    }

    void peerReady() {
        cleanup.peerReady();
    }

    void close() {
        workers.close();
    }
}
