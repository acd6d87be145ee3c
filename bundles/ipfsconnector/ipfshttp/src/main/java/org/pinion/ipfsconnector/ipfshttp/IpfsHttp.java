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
package org.pinion.ipfsconnector.ipfshttp;

import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.RepoStat;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.informer.internal.InformerTicks;
import org.pinion.spi.informer.internal.InformerTrigger;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.ipfsconnector.PinProgress;
import org.pinion.spi.ipfsconnector.internal.BlockCounts;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.ipfsconnector.internal.StoredBlock;
import org.pinion.spi.names.DnsLinkSource;
import org.pinion.spi.names.IpnsTransport;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.tls.SystemTrust;
import org.pinion.toolkit.guard.Guards;

/** A Kubo node through its RPC API. */
@Component(
        service = {
            IpfsConnector.class,
            IpfsBlocks.class,
            IpfsRepo.class,
            IpfsSwarm.class,
            IpnsTransport.class,
            DnsLinkSource.class,
            FigureSource.class
        },
        configurationPid = IpfsHttp.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class IpfsHttp
        implements IpfsConnector,
                PinProgress,
                PinMeter,
                IpfsScrub,
                IpfsBlocks,
                IpfsRepo,
                IpfsSwarm,
                IpnsTransport,
                DnsLinkSource,
                FigureSource {
    static final String PID = "org.pinion.ipfsconnector.ipfshttp";

    private static final String BUSY = "too many concurrent requests to the IPFS node";

    private static final int PIN_THREADS = 64;
    private static final int WAITING_PINS = 100_000;
    private static final int CALL_THREADS = 32;
    private static final int WAITING_CALLS = 4096;
    private static final int PUT_THREADS = 64;
    private static final int NAME_THREADS = 16;
    private static final int WAITING_NAMES = 1024;
    private static final int MAX_TIMERS = 1024;
    private static final int MAX_ORIGINS = 10;

    private final Parts parts;
    private final Guards guards;
    private final Part<SizeRecorder> sizes;
    private final Part<ReclaimableContent> trash;
    private final InformerTicks ticks;
    private final Executors executors;
    private final Supplier<SSLContext> tls;

    private final Supplier<Optional<String>> authorization;
    private final Workers pinners;
    private final Workers callers;
    private final Workers putters;
    private final Workers uploads;
    /** Apart from the other calls, because a lookup can take a minute. */
    private final Workers nameCallers;

    private final Lane timers;
    private final BlockCounts counts = new BlockCounts();
    private final DiskMemory disk;

    /** Callers who may ask the node in their own threads: one that hangs must not take all those of an API. */
    private final Semaphore lentThreads = new Semaphore(4);

    private volatile Calls calls;

    /** Hear of every request to the node. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<OperationListener> listeners = List.of();

    /** Names that Kubo may not know yet, or may have cached with an older value. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<LocalNames> localNames = List.of();

    /**
     * What is made of the settings: other settings make another one.
     *
     * @param header what the node wants to see with every call
     */
    private record Calls(
            IpfsHttpSettings settings,
            Optional<String> header,
            KuboRpc rpc,
            PinCalls pins,
            BlockCalls blocks,
            NodeCalls node,
            ScrubCalls scrub) {}

    /** Takes its section of service.json; the node need not run yet. */
    @Activate
    public IpfsHttp(
            BundleContext context,
            Map<String, Object> properties,
            @Reference Executors executors,
            @Reference Secrets secrets) {
        this(
                context,
                properties,
                executors,
                () -> secrets.value(PID, "node_authorization"),
                () -> trusting(System.getenv()));
    }

    /** Trusts the authorities that other programs on this machine trust. */
    static SSLContext trusting(Map<String, String> environment) {
        try {
            return SystemTrust.context(environment);
        } catch (GeneralSecurityException e) {
            throw new ClusterException(ErrorCode.INTERNAL, "Java's trust store cannot be read: " + e.getMessage(), e);
        }
    }

    IpfsHttp(
            BundleContext context,
            Map<String, Object> properties,
            Executors executors,
            Supplier<Optional<String>> authorization,
            Supplier<SSLContext> tls) {
        IpfsHttpSettings settings = IpfsHttpSettings.of(properties);
        this.executors = executors;
        this.authorization = authorization;
        this.tls = tls;
        parts = new Parts(context);
        guards = new Guards(parts);
        sizes = parts.of(SizeRecorder.class);
        trash = parts.of(ReclaimableContent.class);
        disk = new DiskMemory(executors);
        ticks = new InformerTicks(settings.informerTriggerInterval(), parts.of(InformerTrigger.class));
        timers = executors.lane("ipfsconnector.ipfshttp.timers", MAX_TIMERS);
        pinners = executors.workers("ipfsconnector.ipfshttp.pin", PIN_THREADS, WAITING_PINS);
        callers = executors.workers("ipfsconnector.ipfshttp", CALL_THREADS, WAITING_CALLS);
        // no queue: adds that wait for each other's turn at several peers would wait for ever
        putters = executors.workers("ipfsconnector.ipfshttp.put", PUT_THREADS, 0);
        uploads = executors.workers("ipfsconnector.ipfshttp.upload", PUT_THREADS, WAITING_CALLS);
        nameCallers = executors.workers("ipfsconnector.ipfshttp.names", NAME_THREADS, WAITING_NAMES);
        Optional<String> header = authorization.get().flatMap(Authorization::header);
        calls = calls(settings, header, open(settings, header));
    }

    IpfsHttp(
            BundleContext context,
            Map<String, Object> properties,
            Executors executors,
            Optional<String> authorization) {
        this(context, properties, executors, () -> authorization, () -> trusting(Map.of()));
    }

    private KuboRpc open(IpfsHttpSettings settings, Optional<String> header) {
        return new KuboRpc(
                new KuboConnections(settings.node(), header, tls, uploads), timers, executors, () -> listeners);
    }

    private Calls calls(IpfsHttpSettings settings, Optional<String> header, KuboRpc rpc) {
        PinCalls pins = new PinCalls(rpc, settings, executors, timers, ticks, this::recordSize);
        BlockCalls blocks = new BlockCalls(rpc, settings, callers, pins::anyHasStalled);
        return new Calls(
                settings,
                header,
                rpc,
                pins,
                blocks,
                new NodeCalls(rpc, settings, executors, this::collected),
                new ScrubCalls(rpc, settings, pins, blocks, executors));
    }

    /** No allocation checks the space for a pin on every peer. Content whose root is here was probably added here. */
    private void requireSpace(Pin pin) {
        SizeRecorder recorder = sizes.now();
        if (recorder != null && pin.isEverywhere() && recorder.isAtHighWater() && !calls.pins.hasBlock(pin.cid())) {
            // Not "disk full", which would hide the node's free space for ten minutes.
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    ReclaimableContent.withAdvice(
                            "the IPFS node is above the high-water mark of " + recorder.highWaterPercent()
                                    + "% (maintenance.sizes.high_water_percent); unpin content and collect garbage, or raise Datastore.StorageMax",
                            trash.now()));
        }
    }

    /** Runs a write. If the node's disk is full, the error also says how much the trash holds. */
    private void storing(Runnable write) {
        try {
            write.run();
        } catch (ClusterException e) {
            throw PinErrors.isDiskFull(PinErrors.text(e))
                    ? new ClusterException(e.code(), ReclaimableContent.withAdvice(e.getMessage(), trash.now()), e)
                    : e;
        }
    }

    /** Kubo's last progress report is the size of the whole DAG. Other nodes, Pinion's included, may report only what they fetched. */
    private void recordSize(Pin pin, long bytes) {
        SizeRecorder recorder = sizes.now();
        if (recorder != null && calls.node.isKubo()) {
            recorder.measured(pin, bytes);
        }
    }

    /** Limits count for the next calls; another node ends those that run, whoever made them tries again. */
    @Modified
    synchronized void modified(Map<String, Object> properties) {
        IpfsHttpSettings settings = IpfsHttpSettings.of(properties);
        Optional<String> header = authorization.get().flatMap(Authorization::header);
        Calls before = calls;
        ticks.every(settings.informerTriggerInterval());
        if (settings.node().equals(before.settings.node()) && header.equals(before.header)) {
            calls = calls(settings, header, before.rpc);
        } else {
            calls = calls(settings, header, open(settings, header));
            before.rpc.close();
        }
    }

    /** Ends what runs. */
    @Deactivate
    void close() {
        timers.close(Duration.ofSeconds(1));
        pinners.close();
        callers.close();
        putters.close();
        uploads.close();
        nameCallers.close();
        calls.rpc.close();
        parts.close();
    }

    @Override
    public CompletableFuture<IpfsId> id() {
        return call(calls.node::id);
    }

    @Override
    public CompletableFuture<Void> pin(Pin pin) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        List<Multiaddr> origins = pin.options().origins();
        CompletableFuture<Void> dialling = origins.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : connect(origins.subList(0, Math.min(origins.size(), MAX_ORIGINS)));
        pinners.call(BUSY, result, () -> {
            requireSpace(pin);
            storing(() -> calls.pins.pin(pin, guards, result));
            return null;
        });
        result.whenComplete((none, failure) -> {
            dialling.cancel(true);
            disk.ended(failure);
        });
        return result;
    }

    @Override
    public CompletableFuture<Long> measure(Pin pin) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        return callers.call(BUSY, result, () -> calls.pins.measure(pin, result));
    }

    @Override
    public Map<Cid, Long> fetchedBytes() {
        return calls.pins.fetchedBytes();
    }

    @Override
    public OptionalInt pinnedDepth(Pin pin) {
        return calls.scrub.pinnedDepth(pin);
    }

    @Override
    public StoredBlock readStored(Cid block) {
        return calls.scrub.readStored(block);
    }

    @Override
    public void repairBlock(Cid root, Cid block, byte @Nullable [] goodCopy) {
        calls.scrub.repairBlock(root, block, goodCopy);
    }

    @Override
    public Duration waits(Cid cid) {
        return calls.pins.waits(cid);
    }

    @Override
    public CompletableFuture<Boolean> hasRoot(Cid cid) {
        return call(() -> calls.pins.hasBlock(cid));
    }

    @Override
    public CompletableFuture<Void> unpin(Cid cid) {
        if (calls.settings.unpinDisable()) {
            return CompletableFuture.failedFuture(new ClusterException(
                    ErrorCode.FORBIDDEN, "ipfs unpinning is disallowed by configuration on this peer"));
        }
        return call(() -> {
            calls.pins.unpin(cid);
            return null;
        });
    }

    @Override
    public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin) {
        return pinStatus(pin, InlinePermit.NONE);
    }

    @Override
    public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin, InlinePermit permit) {
        Supplier<@Nullable IpfsPinStatus> status = () -> calls.pins.status(pin.cid(), pin.maxDepth());
        if (!permit.allowsCurrentThread() || !lentThreads.tryAcquire()) {
            return call(status);
        }
        try {
            return permit.call(callers, BUSY, status);
        } finally {
            lentThreads.release();
        }
    }

    @Override
    public Cursor<IpfsPin> pins(Set<IpfsPinStatus> kinds) {
        return calls.pins.list(kinds);
    }

    @Override
    public CompletableFuture<Void> putBlocks(Cursor<Block> blocks) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        putters.call(BUSY, result, () -> {
            try (Cursor<Block> counted = counts.count(blocks)) {
                ticks.tick();
                storing(() -> calls.blocks.put(counted, result::isDone));
            }
            return null;
        });
        if (result.isCompletedExceptionally()) {
            blocks.close();
        }
        result.whenComplete((none, failure) -> {
            counts.ended(failure);
            disk.ended(failure);
        });
        return result;
    }

    @Override
    public List<Figure> figures() {
        return counts.figures();
    }

    @Override
    public CompletableFuture<byte[]> getBlock(Cid cid) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        return callers.call(BUSY, result, () -> calls.blocks.get(cid, result));
    }

    @Override
    public CompletableFuture<RepoStat> stat() {
        return call(() -> disk.correct(calls.node.stat()));
    }

    private void collected() {
        disk.emptied();
        ticks.tick();
    }

    @Override
    public Cursor<Removed> collectGarbage() {
        return calls.node.collectGarbage();
    }

    @Override
    public CompletableFuture<List<PeerId>> swarmPeers() {
        return call(calls.node::swarmPeers);
    }

    @Override
    public CompletableFuture<Void> connect(List<Multiaddr> addresses) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        List<Multiaddr> all = new ArrayList<>(addresses);
        return callers.call(BUSY, result, () -> {
            calls.node.connect(all, result::isDone);
            return null;
        });
    }

    @Override
    public Duration connectDelay() {
        return calls.settings.connectSwarmsDelay();
    }

    @Override
    public CompletableFuture<Cid> resolve(String path) {
        return call(() -> calls.node.resolve(
                NameCalls.withoutLocalName(path, localNames, executors.clock().instant())));
    }

    @Override
    public CompletableFuture<IpnsRecord> fetchRecord(PeerId name) {
        return nameCallers.call(BUSY, () -> names().fetchRecord(name));
    }

    @Override
    public CompletableFuture<Void> sendRecord(IpnsRecord record) {
        return nameCallers.call(BUSY, () -> {
            names().sendRecord(record);
            return null;
        });
    }

    @Override
    public CompletableFuture<IpfsPath> dnsLink(String domain) {
        return nameCallers.call(BUSY, () -> names().dnsLink(domain));
    }

    private NameCalls names() {
        return new NameCalls(calls.rpc, executors.clock());
    }

    private <T> CompletableFuture<T> call(Supplier<@Nullable T> task) {
        return callers.call(BUSY, task);
    }
}
