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

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.common.http.wire.Link;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.blockstore.StorageLimit;
import org.pinion.ipfsconnector.embedded.disks.NodeStorage;
import org.pinion.ipfsconnector.embedded.gc.KeptBlocksSource;
import org.pinion.ipfsconnector.embedded.gc.NodeGc;
import org.pinion.ipfsconnector.embedded.network.BrowserAccess;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.network.NetworkReader;
import org.pinion.ipfsconnector.embedded.network.PeeringJob;
import org.pinion.ipfsconnector.embedded.providing.NodeRoutingService;
import org.pinion.ipfsconnector.embedded.push.PushService;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipfsconnector.embedded.repo.DamageJobs;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipfsconnector.embedded.repo.RecoveredBlockRelease;
import org.pinion.ipfsconnector.embedded.repo.RepoScrub;
import org.pinion.ipfsconnector.embedded.routing.DhtRecordRows;
import org.pinion.ipfsconnector.embedded.routing.RoutedIpnsRecords;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoGc;
import org.pinion.spi.RepoStat;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.Reach;
import org.pinion.spi.health.internal.ReachSource;
import org.pinion.spi.informer.internal.InformerTicks;
import org.pinion.spi.informer.internal.InformerTrigger;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.ipfsconnector.PinProgress;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.ipfsconnector.internal.MemberLinks;
import org.pinion.spi.ipfsconnector.internal.SpaceRefusals;
import org.pinion.spi.ipfsconnector.internal.StoredBlock;
import org.pinion.spi.ipfsconnector.internal.UnavailableCopies;
import org.pinion.spi.ipfsnode.LocalPins;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.ipfsnode.NodeIntegrity;
import org.pinion.spi.ipfsnode.NodeNetwork;
import org.pinion.spi.ipfsnode.NodePinIndex;
import org.pinion.spi.ipfsnode.NodePins;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.pinion.spi.ipfsnode.NodeRouting;
import org.pinion.spi.names.IpnsTransport;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.replication.BlockPush;
import org.pinion.spi.replication.PushStream;
import org.pinion.spi.replication.PushTicket;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.internal.NodeReceipts;
import org.pinion.toolkit.internal.ReceiptPinning;
import org.pinion.toolkit.internal.UnpinnedBlocks;

/**
 * An in-process IPFS node. It has its own libp2p host on the public network, stores blocks and pins in the peer's
 * datastore, and exchanges blocks with other nodes by bitswap. This class connects the parts and delegates to them; it implements
 * all contracts because callers find a connector's optional abilities by its type.
 */
@Component(
        service = {
            IpfsConnector.class,
            IpfsBlocks.class,
            BlockPush.class,
            IpfsRepo.class,
            IpfsSwarm.class,
            IpnsTransport.class,
            ProblemSource.class,
            ReachSource.class,
            FigureSource.class,
            NodeBlocks.class,
            NodeNetwork.class,
            NodePins.class
        },
        configurationPid = "org.pinion.ipfsconnector.embedded",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class EmbeddedIpfs
        implements IpfsConnector,
                PinProgress,
                PinMeter,
                IpfsBlocks,
                BlockPush,
                IpfsRepo,
                IpfsScrub,
                IpfsSwarm,
                MemberLinks,
                IpnsTransport,
                NodeBlocks,
                NodeIntegrity,
                NodeNetwork,
                NodePins,
                ProblemSource,
                ReachSource,
                ReceiptPinning,
                NodeStorage,
                SpaceRefusals,
                UnavailableCopies,
                FigureSource {

    private static final int READ_THREADS = 8;
    private static final int WAITING_READS = 1024;

    private final EmbeddedSettings settings;
    private final InformerTicks ticks;
    private final Executors executors;
    private final IpfsNetwork network;
    private final @Nullable BrowserAccess browsers;
    private final NodeProblems problems;
    private final PinScheduler pins;
    private final BlockIntake intake;
    private final BlockLeaseService leases;
    private final PinIndexService index;
    private final Workers readers;
    private final PeeringJob peering;
    private final PushService push;
    private final NodeRoutingService routes;
    private final Parts parts;

    private final Guards guards;
    private final CurrentRepo repos;
    private final DamageJobs repairs;
    private final NodeGc gc;
    private final Cancellable retrieval;
    private final Cancellable localPins;
    private final Cancellable receipts;

    private volatile boolean isOpen;

    /**
     * Opens the node's libp2p host.
     *
     * @throws ClusterException if it cannot listen; the message names the address and the section
     */
    @Activate
    public EmbeddedIpfs(
            BundleContext context,
            Map<String, Object> properties,
            @Reference HostFactory hosts,
            @Reference BlockExchanges exchanges,
            @Reference Routings routings,
            @Reference PeerFolder folder,
            @Reference Executors executors) {
        this.settings = EmbeddedSettings.of(properties);
        this.executors = executors;
        parts = new Parts(context);
        guards = new Guards(parts);
        repos = new CurrentRepo(parts.of(Datastore.class), this::open);
        ticks = new InformerTicks(settings.informerTriggerInterval(), parts.of(InformerTrigger.class));
        BrowserAccess.Settings forBrowsers = BrowserAccess.Settings.of(SectionValues.of(properties), folder.root());
        try {
            network = IpfsNetwork.open(
                    settings.network(forBrowsers.listen(), parts),
                    folder.own().resolve("ipfs").resolve("key"),
                    new IpfsNetwork.Parts(
                            hosts,
                            exchanges,
                            DhtRecordRows.routings(routings, settings.routing(), this::datastoreOrNull),
                            executors,
                            guards::denylist),
                    this::blocksOrNull);
        } catch (RuntimeException e) {
            parts.close();
            throw e;
        }
        try {
            browsers = forBrowsers.isUsed() ? network.serveBrowsers(forBrowsers, parts, executors) : null;
        } catch (RuntimeException e) {
            network.close();
            parts.close();
            throw e;
        }
        pins = new PinScheduler(repos, guards, parts, executors);
        intake = new BlockIntake(repos, network, ticks, executors);
        index = new PinIndexService(repos, parts, executors);
        readers = executors.workers("ipfsconnector.embedded", READ_THREADS, WAITING_READS);
        routes = new NodeRoutingService(
                network.routing(), settings.announcements(), this::repoOrNull, network::denylist, parts, executors);
        repairs = new DamageJobs(this::repoOrNull, parts, executors);
        push = new PushService(network, intake::storePushed, executors);
        gc = new NodeGc(settings.gc(), new NodeGc.Node(this::repoOrNull, network), parts, executors);
        LocalPins local = new LocalPinService(repos, pins::pinLocally);
        problems = new NodeProblems(
                settings.isPrivate() ? null : network,
                routes,
                browsers,
                new UnreplicatedPins(local, parts, executors),
                executors);
        isOpen = true;
        leases = new BlockLeaseService(repos, guards, parts, executors);
        KeptBlocksSource kept = new KeptBlocksSource(repos::get, executors);
        parts.provide(KeptBytesSource.class, kept);
        parts.provide(UnpinnedBlocks.class, kept);
        parts.provide(NodePinIndex.class, index);
        receipts = parts.provide(NodeReceipts.class, new ReceiptService(repos, guards, intake, this));
        localPins = parts.provide(LocalPins.class, local);
        retrieval = parts.provide(
                NodeRetrieval.class, new RetrievalService(network, repos, settings.pinTimeout(), executors));
        network.tunnels().serve(parts.of(Host.class, "(pinion.host=cluster)"));
        network.connect(settings.neighbours());
        peering = new PeeringJob(network, settings.peers(), parts, executors);
    }

    /** Stops running pins and closes the host. */
    @Deactivate
    void close() {
        retrieval.cancel();
        localPins.cancel();
        receipts.cancel();
        index.close();
        repos.close();
        gc.close();
        repairs.close();
        pins.close();
        intake.close();
        leases.close();
        readers.close();
        push.close();
        peering.close();
        routes.close();
        if (browsers != null) {
            browsers.close();
        }
        network.close();
        parts.close();
    }

    private NodeRepo open(Datastore datastore) {
        DamageRegistry damage = new DamageRegistry(datastore, executors.clock(), repairs);
        NodeRepo storage = NodeRepo.open(
                datastore,
                damage,
                new StorageLimit(settings.storageMaxBytes(), executors.clock(), gc.reclaimer()),
                settings.pinTimeout(),
                executors,
                network,
                ticks,
                routes.provider());
        repairs.resume();
        index.maintain(storage);
        return storage;
    }

    /** Null until the constructor has finished, because background tasks may ask earlier. */
    private @Nullable NodeRepo repoOrNull() {
        return isOpen ? repos.now() : null;
    }

    private @Nullable Datastore datastoreOrNull() {
        NodeRepo current = repoOrNull();
        return current == null ? null : current.datastore();
    }

    private @Nullable Blockstore blocksOrNull() {
        NodeRepo current = repoOrNull();
        return current == null ? null : current.blocks();
    }

    @Override
    public CompletableFuture<IpfsId> id() {
        return CompletableFuture.completedFuture(network.id());
    }

    @Override
    public CompletableFuture<Void> pin(Pin pin) {
        return pins.pin(pin);
    }

    @Override
    public Set<Cid> pinReceived(List<DerivedPin> received) {
        return pins.pinReceived(received);
    }

    @Override
    public void reconsider(Predicate<Cid> roots) {
        NodeRepo current = repos.now();
        if (current != null) {
            current.pinner().reconsider(roots);
        }
    }

    @Override
    public CompletableFuture<Long> measure(Pin pin) {
        return pins.measure(pin);
    }

    @Override
    public Map<Cid, Long> fetchedBytes() {
        NodeRepo current = repos.now();
        return current == null ? Map.of() : current.pinner().fetchedBytes();
    }

    @Override
    public Duration waits(Cid cid) {
        NodeRepo current = repos.now();
        return current == null ? Duration.ZERO : current.pinner().waits(cid);
    }

    @Override
    public CompletableFuture<Boolean> hasRoot(Cid cid) {
        return read(storage -> storage.blocks().contains(cid));
    }

    @Override
    public CompletableFuture<Void> unpin(Cid cid) {
        if (settings.unpinDisable()) {
            return CompletableFuture.failedFuture(new ClusterException(
                    ErrorCode.FORBIDDEN, "ipfs unpinning is disallowed by configuration on this peer"));
        }
        return read(storage -> {
            storage.pinner().unpin(cid);
            return null;
        });
    }

    @Override
    public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin) {
        return pinStatus(pin, InlinePermit.NONE);
    }

    @Override
    public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin, InlinePermit permit) {
        return repos.call(storage -> permit.<IpfsPinStatus>call(
                        readers, IpfsNetwork.BUSY, () -> storage.health().status(pin.cid(), pin.maxDepth())))
                .toCompletableFuture();
    }

    @Override
    public Cursor<IpfsPin> pins(Set<IpfsPinStatus> kinds) {
        return repos.get().health().list(kinds);
    }

    @Override
    public CompletableFuture<Void> putBlocks(Cursor<Block> blocks) {
        return intake.store(blocks);
    }

    @Override
    public PeerId nodeId() {
        return push.nodeId();
    }

    @Override
    public PushTicket issueTicket(PeerId sender) {
        return push.issueTicket(sender);
    }

    @Override
    public Map<PushTicket, PushStream> open(List<PushTicket> chain) {
        return push.open(chain);
    }

    @Override
    public CompletableFuture<byte[]> getBlock(Cid cid) {
        return repos.call(storage -> reader(storage).fetch(cid, readers)).toCompletableFuture();
    }

    @Override
    public OptionalInt pinnedDepth(Pin pin) {
        return new RepoScrub(repos.get()).pinnedDepth(pin);
    }

    @Override
    public StoredBlock readStored(Cid block) {
        return new RepoScrub(repos.get()).readStored(block);
    }

    @Override
    public void repairBlock(Cid root, Cid block, byte @Nullable [] goodCopy) {
        new RepoScrub(repos.get()).repairBlock(root, block, goodCopy);
    }

    @Override
    public CompletableFuture<RepoStat> stat() {
        return read(storage -> storage.blocks().stat());
    }

    @Override
    public String releaseRecovered() {
        return RecoveredBlockRelease.releaseAll(repos.get());
    }

    @Override
    public CompletableFuture<Boolean> isUnavailable(Cid root) {
        return read(storage -> storage.health().isUnavailable(root));
    }

    @Override
    public long storageMaxBytes() {
        return settings.storageMaxBytes();
    }

    @Override
    public List<Figure> figures() {
        return intake.figures();
    }

    @Override
    public List<Problem> problems() {
        return problems.list(repoOrNull());
    }

    @Override
    public String network() {
        return "ipfs";
    }

    @Override
    public Reach reach() {
        return network.reach();
    }

    @Override
    public Cursor<RepoGc.Removed> collectGarbage() {
        return gc.collect(repos.get());
    }

    @Override
    public CompletableFuture<List<PeerId>> swarmPeers() {
        return CompletableFuture.completedFuture(network.peers());
    }

    @Override
    public CompletableFuture<Void> connect(List<Multiaddr> addresses) {
        return network.connect(addresses);
    }

    @Override
    public void setMembers(List<Member> members) {
        network.setMembers(members);
    }

    @Override
    public Duration connectDelay() {
        return settings.connectSwarmsDelay();
    }

    @Override
    public CompletableFuture<Cid> resolve(String path) {
        return ConnectorPaths.withoutName(path, parts)
                .thenCompose(immutable -> read(storage -> ConnectorPaths.resolve(immutable, reader(storage))));
    }

    @Override
    public CompletableFuture<IpnsRecord> fetchRecord(PeerId name) {
        return new RoutedIpnsRecords(network.routing(), executors.clock()).fetchRecord(name);
    }

    @Override
    public CompletableFuture<Void> sendRecord(IpnsRecord record) {
        return new RoutedIpnsRecords(network.routing(), executors.clock()).sendRecord(record);
    }

    private NetworkReader reader(NodeRepo storage) {
        return new NetworkReader(storage.blocks(), network, settings.pinTimeout());
    }

    /** Waits for the datastore without occupying one of the few reader threads. */
    private <T> CompletableFuture<T> read(Function<NodeRepo, T> task) {
        return repos.call(storage -> readers.call(IpfsNetwork.BUSY, () -> task.apply(storage)))
                .toCompletableFuture();
    }

    @Override
    public byte @Nullable [] get(Cid cid) {
        return repos.get().blocks().get(cid);
    }

    @Override
    public boolean contains(Cid cid) {
        return repos.get().blocks().contains(cid);
    }

    @Override
    public void put(Iterable<Block> blocks, Keep keep) {
        blocks.forEach(block -> network.denylist().check(block.cid()));
        repos.get().blocks().put(blocks, keep instanceof HeldBlocks kept ? kept : null);
    }

    @Override
    public void remove(Cid cid) {
        gc.remove(repos.get(), cid);
    }

    @Override
    public Cursor<Cid> list() {
        return repos.get().blocks().list();
    }

    @Override
    public Keep keep() {
        return repos.get().blocks().holds().open();
    }

    @Override
    public long count() {
        return repos.get().blocks().count();
    }

    @Override
    public IpfsPinStatus recordedStatus(Cid root) {
        return repos.get().recordedStatus(root);
    }

    @Override
    public void verifyBlocks(Report report) throws IOException {
        repos.get().verifier().verifyBlocks(report);
    }

    @Override
    public void verifyPins(Report report) throws IOException {
        repos.get().verifier().verifyPins(report);
    }

    @Override
    public String pinName(Cid root) {
        return repos.get().pins().name(root);
    }

    @Override
    public void namePin(Cid root, String name) {
        repos.get().pins().rename(root, name);
    }

    @Override
    public List<Link> links() {
        return network.links();
    }

    @Override
    public Map<PeerId, List<Multiaddr>> knownPeers() {
        return network.knownPeers();
    }

    @Override
    public List<Multiaddr> listenAddresses() {
        return network.listenAddresses();
    }

    @Override
    public CompletableFuture<Void> dial(PeerId peer, List<Multiaddr> addresses) {
        return network.reach(peer, addresses);
    }

    @Override
    public boolean disconnect(PeerId peer) {
        return network.disconnect(peer);
    }

    @Override
    public Optional<NodeRouting> routing() {
        return routes.offered();
    }

    @Override
    public Traffic traffic() {
        return network.traffic();
    }

    @Override
    public Map<String, NodeNetwork.Usage> bandwidth() {
        return network.bandwidth();
    }
}
