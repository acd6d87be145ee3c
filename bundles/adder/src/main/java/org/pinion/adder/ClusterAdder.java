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
package org.pinion.adder;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.adder.Ports.Route;
import org.pinion.common.FolderMemory;
import org.pinion.common.PeerSize;
import org.pinion.common.Waits;
import org.pinion.common.upload.UploadParams;
import org.pinion.ipld.dag.HashPool;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.Caller;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.AddTarget;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.MergingAdder;
import org.pinion.spi.adder.ReplacingAdder;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.cluster.internal.PinReplacer;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.guard.ReadGuard;
import org.pinion.toolkit.internal.ContentWrites;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.internal.QuotaAwareTarget;
import org.pinion.toolkit.internal.UploadLookups;
import org.pinion.toolkit.internal.UploadedBlocks;

/**
 * Adds files: the calling thread reads and hashes, destinations store meanwhile; then every root is pinned with the peers
 * that got the blocks.
 */
@Component(service = {Adder.class, MergingAdder.class, TargetedAdder.class})
public final class ClusterAdder implements Adder, MergingAdder, ReplacingAdder, TargetedAdder {
    /** More copies than anybody has peers: the allocator then names all that could hold a pin, best first. */
    private static final int MAX_RANKED = 10_000;

    /** Far above the limits that the calls have themselves. */
    private static final Duration MAX_WAIT = Duration.ofHours(1);

    private final PeerId self;
    private final Destinations destinations;
    private final Parts parts;
    private final Part<Pinset> pinset;
    private final Part<Members> members;

    /** For the default replication. */
    private final Part<ClusterConfig> config;

    private final Elsewhere elsewhere;
    /** The blocks of an IPFS node in this process, where there is one. */
    private final Part<NodeBlocks> node;

    private final Part<SizeRecorder> sizes;
    private final Part<ContentWrites> writes;
    private final Guards guards;
    private final ReadGuard reads;
    private final SentBlocks sent;
    private final Workers hashers;
    private final HashPool hashes;
    private final MemoryBudget memory;

    /** Adds as this peer. */
    @Activate
    public ClusterAdder(BundleContext context, @Reference Secrets secrets, @Reference Executors executors) {
        self = secrets.peerId();
        memory = executors.memory();
        parts = new Parts(context);
        pinset = parts.of(Pinset.class);
        members = parts.of(Members.class);

        config = parts.of(ClusterConfig.class);
        elsewhere = new Elsewhere(parts.of(IpfsBlocks.class), parts.of(IpfsSwarm.class));
        destinations = new Destinations(self, parts, executors);
        node = parts.of(NodeBlocks.class);
        sizes = parts.of(SizeRecorder.class);
        writes = parts.of(ContentWrites.class);
        guards = new Guards(parts);
        reads = new ReadGuard(parts);
        sent = new SentBlocks(executors::nanoTime);
        int threads = PeerSize.HASH_THREADS.value();
        hashers = executors.workers("adder.hash", threads, threads);
        hashes = new HashPool(hashers, threads);
        parts.provide(UploadLookups.class, new UploadLookupService(parts, guards, reads));
        parts.provide(UploadedBlocks.class, sent);
    }

    /** Ends dials under way, and who waits for a component. */
    @Deactivate
    void close() {
        parts.close();
        destinations.close();
        hashers.close();
    }

    @Override
    public Cid add(AddSource source, AddParams params, AddOutput output) throws IOException {
        return replacing(result -> {}).add(source, params, output);
    }

    @Override
    public Adder merging(PinMerge merge, Consumer<Cid> alreadyPinned) {
        PinMerge recursive = new PinMerge(merge.cleared(), false);
        return (source, params, output) -> add(source, params, output, pin -> {
            if (pin.type() == PinType.DATA || pin.type() == PinType.META) {
                if (pin(pin, recursive).alreadyPinned()) {
                    alreadyPinned.accept(pin.cid());
                }
            } else if (pinset.get().get(pin.cid()).isEmpty()) {
                // The parts of sharded content that exist keep their names and holders.
                await(pinset.call(cluster -> cluster.pin(pin)));
            }
        });
    }

    @Override
    public Adder replacing(Consumer<PinMerger.Result> pinned) {
        return (source, params, output) -> add(source, params, output, pin -> {
            PinMerger.Result result = pin(pin, null);
            if (pin.type() == PinType.DATA || pin.type() == PinType.META) {
                pinned.accept(result);
            }
        });
    }

    private PinMerger.Result pin(Pin pin, @Nullable PinMerge merge) {
        return await(pinset.call(cluster -> PinReplacer.upload(cluster, pin, merge)));
    }

    @Override
    public Adder addingTo(AddTarget target) {
        // The target decides about CIDs that are pinned already, and the add reveals nothing about them.
        return (source, params, output) -> add(source, params, output, target, cid -> PinType.BAD);
    }

    private Cid add(AddSource source, AddParams params, AddOutput output, Ports.Pinner pinner) throws IOException {
        return add(
                source,
                params,
                output,
                new Unmetered(pinner),
                cid -> pinset.get().get(cid).map(Pin::type).orElse(PinType.BAD));
    }

    private Cid add(
            AddSource source, AddParams params, AddOutput output, AddTarget target, Function<Cid, PinType> known)
            throws IOException {
        check(params);
        AddRouting.checkAccepting(members.get().snapshot().of(self));
        Map<Cid, Long> rootSizes = new HashMap<>();
        AtomicBoolean direct = new AtomicBoolean();
        PinOptions options =
                params.pin().toBuilder().mode(PinMode.RECURSIVE).pinUpdate(null).build();
        Ports ports = new Ports(
                self,
                first -> route(Pin.of(first, options), params.local() && !params.shard()),
                destinations,
                pin -> target.pin(
                        (direct.get() ? asDirect(pin) : pin)
                                .withAllocations(isEverywhere(pin.options()) ? List.of() : pin.allocations()),
                        rootSizes.getOrDefault(pin.cid(), -1L)),
                known,
                writes,
                !(target instanceof Unmetered));
        LastLine lines = new LastLine(output);
        SizeLimit limit = guards.sizeLimit();
        SizeRecorder recorder = sizes.now();
        Denylist denylist = guards.denylist();
        RestrictedUploader uploader = restricted(target, params);
        try (FolderMemory entries = new FolderMemory(memory);
                MeteredSession session = new MeteredSession(
                        params.shard()
                                ? new ShardedSession(ports, options, !params.noPin(), lines)
                                : new PlainSession(ports, options, params, lookup(target, limit, denylist)),
                        denylist,
                        limit,
                        params,
                        target::receive,
                        uploader)) {
            Roots builder = params.format().equals("car")
                    ? new CarRoots(params, session, lines, this::isHere, elsewhere, uploader)
                    : new FileRoots(params, session, lines, elsewhere.blocks(), hashes, entries, uploader);
            List<Cid> roots = builder.of(source);
            if (uploader != null) {
                roots.forEach(uploader::completed);
            }
            direct.set(builder instanceof CarRoots car && car.isDirect());
            rootSizes.putAll(session.sizes(roots));
            session.finish(roots);
            if (recorder != null && !params.noPin()) {
                PinType type = params.shard() ? PinType.META : PinType.DATA;
                rootSizes.forEach((root, bytes) ->
                        recorder.measured(new Pin(root, type, List.of(), -1, null, null, options), bytes));
            }
            lines.finish(session.holders());
            return roots.get(roots.size() - 1);
        }
    }

    /** Null if the add may link to all content. */
    private @Nullable RestrictedUploader restricted(AddTarget target, AddParams params) {
        Caller caller = target instanceof QuotaAwareTarget known ? known.uploader() : null;
        return caller == null || !reads.restricts(caller)
                ? null
                : new RestrictedUploader(caller, reads, sent, UploadParams.sendsPlainFiles(params));
    }

    /** The target of the operator's adds. */
    private record Unmetered(Ports.Pinner pinner) implements QuotaAwareTarget {
        @Override
        public @Nullable Caller uploader() {
            return null;
        }

        @Override
        public boolean hasQuota() {
            return false;
        }

        @Override
        public void receive(int bytes) {}

        @Override
        public void pin(Pin pin, long bytes) {
            pinner.pin(pin);
        }
    }

    /** A quota, a size limit and a denylist have to see every block. */
    private static RemoteLeases.Lookup lookup(AddTarget target, SizeLimit limit, Denylist denylist) {
        boolean isUnchecked = target instanceof QuotaAwareTarget aware
                && !aware.hasQuota()
                && limit.equals(SizeLimit.NONE)
                && denylist.isEmpty();
        return isUnchecked ? RemoteLeases.Lookup.SUBTREES : RemoteLeases.Lookup.BLOCKS;
    }

    private static Pin asDirect(Pin pin) {
        return Pin.of(pin.cid(), pin.options().toBuilder().mode(PinMode.DIRECT).build());
    }

    private static void check(AddParams params) {
        if (!List.of("", "unixfs", "car", UploadParams.INCREMENTAL).contains(params.format())) {
            throw Roots.bad("format parameter is invalid: \"" + params.format() + "\"");
        }
        if (params.noCopy()) {
            throw Roots.bad("nocopy makes no sense here: no peer of the cluster can read the client's files;"
                    + " add without it");
        }
    }

    /** Whether the pin goes to every peer, then and later: such pins name no peers. */
    private boolean isEverywhere(PinOptions options) {
        return minCopies(options) < 0;
    }

    private int minCopies(PinOptions options) {
        ClusterConfig current = config.now();
        PinOptions complete = current == null
                ? options
                : options.withFallbackReplication(
                        current.settings().replicationMin(), current.settings().replicationMax());
        return complete.replicationMin();
    }

    private Route route(Pin pin, boolean local) {
        // As a preferred peer, this one counts towards its group, and is subject to placement rules and filters.
        boolean prefersSelf = local && pin.options().userAllocations().isEmpty() && !isEverywhere(pin.options());
        PinOptions options = prefersSelf
                ? pin.options().toBuilder().userAllocations(List.of(self)).build()
                : pin.options();
        List<PeerId> allocations = allocate(pin.withOptions(options));
        MembershipSnapshot snapshot = members.get().snapshot();
        if (local && (!prefersSelf || allocations.contains(self))) {
            return AddRouting.local(snapshot, self, allocations);
        }
        Pin anywhere = pin.withOptions(
                pin.options().toBuilder().replication(1, MAX_RANKED).build());
        int min = minCopies(pin.options());
        return AddRouting.direct(snapshot, allocations, () -> allocate(anywhere), min > 0 ? min : Integer.MAX_VALUE);
    }

    private List<PeerId> allocate(Pin pin) {
        return await(pinset.call(cluster -> cluster.allocateBlocks(pin)));
    }

    private boolean isHere(Cid cid) {
        NodeBlocks current = node.now();
        return current != null && current.contains(cid);
    }

    private static <T> T await(CompletionStage<T> stage) {
        return Waits.await(stage, MAX_WAIT, "the add");
    }
}
