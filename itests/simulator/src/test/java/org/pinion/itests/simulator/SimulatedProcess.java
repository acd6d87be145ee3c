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
package org.pinion.itests.simulator;

import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.util.tracker.ServiceTracker;
import org.pinion.access.keyring.sealing.SealingComponent;
import org.pinion.access.requests.RequestsComponent;
import org.pinion.allocator.balanced.BalancedAllocator;
import org.pinion.claims.ClaimsComponent;
import org.pinion.cluster.backup.BackupModule;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.Informers;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.common.ProblemSources;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.copies.PinsetDigests;
import org.pinion.cluster.copies.UnderReplicatedPinService;
import org.pinion.cluster.guards.GuardsComponent;
import org.pinion.cluster.health.SimulatedHealth;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.cluster.jobs.JobsModule;
import org.pinion.cluster.joining.JoiningModule;
import org.pinion.cluster.kept.KeptBytesEndpoint;
import org.pinion.cluster.membership.MembershipModule;
import org.pinion.cluster.overview.OverviewEndpoint;
import org.pinion.cluster.pinning.PinningModule;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.cluster.privacy.PrivacyService;
import org.pinion.cluster.receipts.CopyStoreService;
import org.pinion.cluster.status.StatusService;
import org.pinion.cluster.stored.PinStorageService;
import org.pinion.config.TestSection;
import org.pinion.config.live.SimulatedConfig;
import org.pinion.config.schema.SettingValues;
import org.pinion.consensus.crdt.CrdtSwapTarget;
import org.pinion.consensus.raft.RaftSwapTarget;
import org.pinion.consensus.swap.SwapComponent;
import org.pinion.informer.disk.DiskInformer;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.maintenance.rebalance.RebalanceComponent;
import org.pinion.maintenance.repair.RepairComponent;
import org.pinion.maintenance.sizes.SizesComponent;
import org.pinion.maintenance.trash.TrashComponent;
import org.pinion.monitor.pubsubmon.PubsubMonitor;
import org.pinion.names.pins.PinNamesComponent;
import org.pinion.names.publisher.NamesComponent;
import org.pinion.pintracker.stateless.StatelessTracker;
import org.pinion.policy.PolicyComponent;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.config.internal.ConsensusSettings;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.informer.Informer;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.spi.placement.AllocationFilter;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;
import org.pinion.state.JsonPinText;
import org.pinion.state.JsonRecordText;
import org.pinion.state.PinStateComponent;
import org.pinion.state.ProtobufPinCodec;

/** What runs on a {@link SimulatedPeer} between a start and a kill. It wires the real components as Declarative Services would. */
public final class SimulatedProcess {
    private static final Map<String, Map<String, Object>> DEFAULTS = new ConcurrentHashMap<>();

    private static final Map<Feature, String> SECTIONS = new EnumMap<>(Map.of(
            Feature.SIZES,
            "maintenance.sizes",
            Feature.TRASH,
            "maintenance.trash",
            Feature.REPAIR,
            "maintenance.repair",
            Feature.REBALANCE,
            "maintenance.rebalance",
            Feature.NAMES,
            "names.publisher"));

    public final TestServices services = new TestServices();
    public final Parts parts;

    final SimulatedPeer peer;
    final SimulatedExecutors executors;
    final SimulatedNetwork network;
    SimulatedConsensus consensus;
    final Datastore store;

    private final BundleContext context = services.context();
    private final Workers clients;
    private final SimulatedConfig config;
    private final Secrets secrets;
    private final EventLog events;
    private final Map<Class<?>, List<?>> tracked = new HashMap<>();
    private final Map<Feature, Object> components = new EnumMap<>(Feature.class);
    private final Map<Object, ServiceRegistration<?>> registrations = new IdentityHashMap<>();

    private ClusterSettings settings;

    SimulatedProcess(SimulatedPeer peer) {
        this.peer = peer;
        services.property(Parts.WAIT, "5000");
        parts = new Parts(context);
        executors = new SimulatedExecutors(peer.cluster.loop, peer::now);
        clients = executors.workers("clients", Integer.MAX_VALUE, 0);
        secrets = stub(
                Secrets.class,
                Map.of(
                        "peerId",
                        none -> peer.id,
                        "clusterSecret",
                        none -> Optional.of(new byte[32]),
                        "value",
                        key -> Optional.ofNullable(peer.secrets.get((String) key[1]))));
        events = register(stub(EventLog.class, Map.of("publish", event -> peer.events.add((Event) event[0]))));
        services.put(Secrets.class, secrets);
        services.put(AuditLog.class, peer.audited::add);
        config = new SimulatedConfig(peer, this::reconfigure);
        services.put(LiveConfig.class, config.running);
        services.put(PolicySettings.class, config.policy);
        services.put(LocalPrivacy.class, config.privacy);
        settings = readSettings();
        services.put(ClusterConfig.class, new ClusterConfig() {
            @Override
            public ClusterSettings settings() {
                return settings;
            }

            @Override
            public Privacy privacy() {
                return config.published();
            }

            @Override
            public JoinSettings joining() {
                return peer.cluster.joining ? new JoinSettings(true, true, false, true) : JoinSettings.NONE;
            }
        });
        services.put(PeerFolder.class, new TestFolder(peer.folder()));
        store = register(new SimulatedDisk(this));
        network = register(new SimulatedNetwork(this));
        register(network.host());
        register(peer.node);
        if (peer.node.issuesReceipts) {
            register(peer.node.receipts);
        }
        register(new ProtobufPinCodec());
        register(new JsonPinText());
        register(new JsonRecordText());
        consensus = startEngine(peer.savedEngine, register(new PinStateComponent(context, executors)));
    }

    private SimulatedConsensus startEngine(SimulatedCluster.Mode engine, PinStateComponent state) {
        return register(
                engine == SimulatedCluster.Mode.RAFT ? new SimulatedRaft(this, state) : new SimulatedCrdt(this, state));
    }

    /** Starts another consensus, and then stops the present one. */
    void replaceEngine(SimulatedCluster.Mode engine) {
        SimulatedConsensus old = consensus;
        consensus = startEngine(engine, old.state);
        registrations.remove(old).unregister();
        old.close();
        peer.cluster.replicate();
    }

    void start() {
        PubsubMonitor monitor = register(new PubsubMonitor(context, section("monitor.pubsubmon"), executors));
        inject(monitor, "listeners", all(AlertListener.class));
        inject(monitor, "metricListeners", all(MetricListener.class));
        register(new BalancedAllocator(section("allocator.balanced")));
        register(new DiskInformer(context, executors, section("informer.disk")));
        StatelessTracker tracker =
                register(new StatelessTracker(context, section("pin_tracker.stateless"), executors, secrets));
        track(StatusListener.class, tracker::addListener, tracker::removeListener);
        services.put(
                TargetedAdder.class,
                target -> (source, params, output) ->
                        SimulatedUpload.of(source, params).addTo(target, peer));
        var unused = new GuardsComponent(context, new TestFolder(peer.folder()), executors);
        startCluster();
        if (peer.cluster.swaps) {
            services.put(ConsensusSettings.class, new SimulatedConsensusSettings(this));
            register(new CrdtSwapTarget());
            register(new RaftSwapTarget(new TestFolder(peer.folder())));
            var unusedSwap = new SwapComponent(context, executors);
        }
        var unusedKeyring = new SealingComponent(context, secrets, new TestFolder(peer.folder()), executors);
        start(Feature.CLAIMS);
        peer.features.forEach(this::start);
        Health ready = stub(Health.class, Map.of());
        schedule(SimulatedCluster.PING, () -> services.add(Health.class, () -> ready, Map.of("pinion.ready", true)));
    }

    /** Who gets the content of its node. */
    public Privacy privacy() {
        return config.published();
    }

    private void reconfigure() {
        settings = readSettings();
        SECTIONS.forEach((feature, label) -> invoke(components.get(feature), "modified", section(label)));
    }

    /** The bundle {@code cluster}, without the packages that need a libp2p host. */
    private void startCluster() {
        LocalPeer local = new LocalPeer(
                peer.id,
                executors,
                executors.workers("cluster.calls", 32, 1024),
                parts,
                new Informers(),
                new ProblemSources());
        track(Informer.class, local.informers()::add, local.informers()::remove);
        local.problems()
                .setSource(() -> peer.node.up
                        ? List.of()
                        : List.of(new Problem(ProblemCodes.IPFS_AWAY, "no response", peer.now())));
        local.problems()
                .setSource(() -> peer.diskFull
                        ? List.of(new Problem(ProblemCodes.DISK_FULL, "disk full", peer.now()))
                        : List.of());
        ConsensusGateway writer = new ConsensusGateway(local, List::of);
        HeartbeatModule heartbeat = new HeartbeatModule(local);
        PlacementModule placement = new PlacementModule(local, writer);
        placement.allocator().filterWith(() -> all(AllocationFilter.class));
        PinningModule pinning = new PinningModule(local, writer, placement, () -> all(OwnerSource.class));
        Registrations registered = new Registrations(context);
        new PrivacyService(local).register(registered);
        placement.register(registered);
        pinning.register(registered);
        registered.add(PinStatuses.class, new StatusService(local, pinning.shards()));
        heartbeat.register(registered);
        new PinStorageService(local).register(registered);
        new CopyStoreService(local).register(registered);
        JobsModule jobs = new JobsModule(local, heartbeat);
        jobs.register(registered);
        KeptBytesEndpoint.register(local);
        new MembershipModule(local, heartbeat, writer, pinning::recoverSoon, peer::kill)
                .register(registered, () -> true);
        if (peer.cluster.checksHealth) {
            track(ProblemSource.class, local.problems()::setSource, local.problems()::unsetSource);
        }
        PinsetDigests digests = peer.cluster.checksHealth
                ? SimulatedHealth.start(local, heartbeat, registered)
                : new PinsetDigests(local);
        digests.register();
        registered.add(
                EndpointProvider.class,
                new OverviewEndpoint(
                        local, heartbeat.members(), new UnderReplicatedPinService(local, digests), jobs::of));
        new BackupModule(local, pinning).register(registered);
        parts.listen(heartbeat::partsChanged);
        local.informers().listen(heartbeat::partsChanged);
        heartbeat.peerReady();
        jobs.peerReady();
        pinning.peerReady();
        placement.peerReady();
        if (peer.cluster.joining) {
            JoiningModule joining = new JoiningModule(local);
            joining.register(registered);
            joining.start();
            peer.get(JoinState.class).joined().thenRun(peer.cluster::replicate);
        }
    }

    /** Whether the peer has opened its APIs and serves its records. */
    public boolean hasJoined() {
        return all(JoinState.class).stream().allMatch(state -> state.waiting().isEmpty());
    }

    /** Starts a bundle unless it runs. */
    public void start(Feature feature) {
        if (components.containsKey(feature)) {
            return;
        }
        Object component = switch (feature) {
            case SIZES -> new SizesComponent(context, section("maintenance.sizes"), secrets, executors);
            case TRASH -> new TrashComponent(context, section("maintenance.trash"), executors, secrets);
            case REPAIR -> new RepairComponent(context, section("maintenance.repair"), executors, secrets);
            case REBALANCE -> new RebalanceComponent(context, section("maintenance.rebalance"), executors, secrets);
            case CLAIMS -> new ClaimsComponent(context, executors);
            case POLICY -> new PolicyComponent(context, executors);
            case REQUESTS -> new RequestsComponent(context, executors);
            case PIN_NAMES -> new PinNamesComponent(context, secrets, executors);
            case NAMES -> new NamesComponent(context, section("names.publisher"), secrets, events, executors);
        };
        components.put(feature, component);
    }

    /** Stops a bundle if it runs. */
    public void stop(Feature feature) {
        Object component = components.remove(feature);
        Optional.ofNullable(registrations.remove(component)).ifPresent(ServiceRegistration::unregister);
        invoke(component, "close");
    }

    /** The component of a bundle; null if that is stopped. */
    public Object component(Feature feature) {
        return components.get(feature);
    }

    /** Runs a task as a thread of this process. The future never completes if the process is killed first. */
    public <T> CompletableFuture<T> call(Supplier<T> task) {
        return clients.call("too many clients", task::get);
    }

    Cancellable schedule(Duration delay, Runnable task) {
        return peer.cluster.loop.schedule(executors.scope, delay, task);
    }

    public Executors executors() {
        return executors;
    }

    boolean isAlive() {
        return !executors.scope.killed;
    }

    void checkAlive() {
        if (!isAlive()) {
            throw new EventLoop.Killed();
        }
    }

    /** The services of a type; the list follows their changes. */
    @SuppressWarnings("unchecked")
    public <T> List<T> all(Class<T> type) {
        return (List<T>) tracked.computeIfAbsent(type, none -> {
            List<T> all = new CopyOnWriteArrayList<>();
            track(type, all::add, all::remove);
            return all;
        });
    }

    private <T> void track(Class<T> type, Consumer<T> added, Consumer<T> removed) {
        new ServiceTracker<T, T>(context, type, null) {
            @Override
            public T addingService(ServiceReference<T> reference) {
                T service = super.addingService(reference);
                added.accept(service);
                return service;
            }

            @Override
            public void removedService(ServiceReference<T> reference, T service) {
                removed.accept(service);
            }
        }.open();
    }

    /** Registers a component under all its interfaces. */
    private <T> T register(T component) {
        String[] types = Stream.<Class<?>>iterate(component.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getInterfaces()))
                .map(Class::getName)
                .toArray(String[]::new);
        registrations.put(
                component,
                context.registerService(
                        types, component, FrameworkUtil.asDictionary(Map.of("pinion.host", "cluster"))));
        return component;
    }

    private static void inject(Object component, String name, Object value) {
        try {
            Field field = component.getClass().getDeclaredField(name);
            field.setAccessible(true);
            field.set(component, value);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** Calls a life cycle method, which need not be public, of a component that may be null. */
    private static void invoke(Object component, String name, Object... arguments) {
        if (component != null) {
            Stream.of(component.getClass().getDeclaredMethods())
                    .filter(method -> method.getName().equals(name))
                    .forEach(method -> ReflectionSupport.invokeMethod(method, component, arguments));
        }
    }

    /** The properties of a section, with the changes of the cluster. */
    public Map<String, Object> section(String label) {
        Map<String, Object> properties = new HashMap<>(DEFAULTS.computeIfAbsent(label, TestSection::of));
        properties.putAll(peer.cluster.section(label));
        properties.putAll(config.policyOf(label));
        return properties;
    }

    private ClusterSettings readSettings() {
        SettingValues values = config.running.current().loaded().values("cluster");
        Duration unused = Duration.ofHours(1);
        Duration stateSync = Duration.ofSeconds(10);
        Duration pinRecover = Duration.ofMinutes(1);
        return new ClusterSettings(
                peer.toString(),
                false,
                List.of(),
                List.of(),
                List.of(),
                new ClusterSettings.Connections(400, 100, unused),
                ClusterSettings.Resources.DEFAULT,
                new ClusterSettings.Pubsub(unused, unused, 4, 2, 6, false),
                unused,
                stateSync,
                pinRecover,
                values.small("replication_factor_min"),
                values.small("replication_factor_max"),
                SimulatedCluster.PING,
                unused,
                Duration.ZERO,
                ClusterSettings.PinOnly.ALL,
                !peer.cluster.repinning,
                peer.follower,
                List.of(),
                "peerstore",
                peer.bootstrap.stream()
                        .map(other -> Multiaddr.parse("/p2p/" + other.id))
                        .toList());
    }
}
