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

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;
import org.osgi.framework.Constants;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.events.Event;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.state.internal.PinState;

/** One machine of a {@link SimulatedCluster}: its disk, clock and IPFS node, and a process that can be killed and started. */
public final class SimulatedPeer {
    public final SimulatedCluster cluster;
    public final int index;
    public final PeerId id;
    public final SimulatedNode node;
    public final List<Event> events = new ArrayList<>();
    public final List<AuditEntry> audited = new ArrayList<>();

    /** The optional bundles that its next start runs. */
    public final Set<Feature> features = EnumSet.allOf(Feature.class);

    /** Each hook runs once, at the next write, and may wait or kill the peer. */
    public final Deque<Runnable> beforePinWrite = new ArrayDeque<>();

    public final Deque<Runnable> beforeRecordWrite = new ArrayDeque<>();
    public final Deque<Runnable> afterRecordWrite = new ArrayDeque<>();

    /** The secret settings by key, as JSON. */
    public final Map<String, String> secrets = new HashMap<>();

    /** The variables of its next start. They reach the components only for keys that the policy sets. */
    public final Map<String, String> environment = new HashMap<>();

    /** The sections whose components refuse every change. */
    public final Set<String> refusing = new HashSet<>();

    /** The peers of its {@code --bootstrap}. */
    public final List<SimulatedPeer> bootstrap = new ArrayList<>();

    public Duration clockOffset = Duration.ZERO;

    /** The addresses of its libp2p host. Its connections use the first. */
    public List<Multiaddr> announced = List.of();

    /** Its {@code trusted_peers}. */
    public Predicate<PeerId> trusts;

    public boolean follower;

    /** A peer that stops withdraws its announcement of privacy before its connections end. */
    public boolean isStopping;

    /** Whether it leaves all calls and queries without a response, while its pings go on. */
    public boolean ignoresCalls;

    /** Whether the datastore refuses every write that does not free space, and the node all new content. */
    public boolean diskFull;

    public long pinWrites;

    /** Whether the last conditional write of a pin came with a valid permit to run inline. */
    public boolean lastWriteAllowedInline;

    /** Gets each row that a scan reads from its disk. */
    public Consumer<Datastore.Row> onScannedRow = row -> {};

    /** Gets each batch once it is on its disk, and may kill the peer. */
    public Consumer<WriteBatch> afterDiskWrite = batch -> {};

    /** The consensus in its service.json. */
    public SimulatedCluster.Mode savedEngine;

    public long calls;

    public long diskWrites;
    public long bytesWritten;
    long fsyncs;

    public final Datastore disk = new TrackerFakes.Store();

    /** The changes of {@link SimulatedCluster#pinLog} that are on its disk. */
    final BitSet applied = new BitSet();

    /** Whether it has written after its removal. Its copies then no longer count. */
    boolean isOutsider;
    /** Whether it had pins to restore after a removal when it was last seen running. */
    boolean owesPins;

    private SimulatedProcess process;

    SimulatedPeer(SimulatedCluster cluster, int index) {
        this.cluster = cluster;
        this.index = index;
        id = TrackerFakes.peer(index + 1);
        node = new SimulatedNode(this);
        savedEngine = cluster.mode;
        trusts = other -> !cluster.joining && cluster.peers.stream().anyMatch(member -> member.id.equals(other));
    }

    /** Starts the process, after killing one that runs. */
    public void start() {
        kill();
        process = new SimulatedProcess(this);
        process.start();
        cluster.replicate();
    }

    /** Starts it with all other members in {@code --bootstrap}. */
    void startAtMembers() {
        bootstrap.clear();
        cluster.members().stream().filter(other -> other != this).forEach(bootstrap::add);
        start();
    }

    /** Lets its next start found a cluster, as {@code init} does. */
    public SimulatedPeer allowFounding() {
        try {
            Files.createFile(
                    Files.createDirectories(new TestFolder(folder()).own()).resolve(JoinSettings.FOUNDER_FILE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }

    /** Like kill -9: only the disk survives. */
    public void kill() {
        if (process != null) {
            cluster.loop.kill(process.executors.scope);
            node.fetching.clear();
            process = null;
        }
    }

    public boolean isUp() {
        return process != null;
    }

    /** Whether it is up, and no swap has stopped its consensus. */
    public boolean runsConsensus() {
        return process != null && process.consensus.isRunning;
    }

    public SimulatedProcess process() {
        return Objects.requireNonNull(process, "the peer is not running");
    }

    public Path folder() {
        return cluster.folder.resolve(toString());
    }

    /** The time on its own clock. */
    public Instant now() {
        return cluster.now().plus(clockOffset);
    }

    /** A service of its process. */
    public <T> T get(Class<T> type) {
        return process().parts.of(type).get();
    }

    /** Replaces one method of a service until the process ends. */
    public <T> void override(Class<T> type, String name, Function<Object[], ?> replacement) {
        T real = get(type);
        T changed = type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> method.getName().equals(name)
                        ? replacement.apply(arguments)
                        : ReflectionSupport.invokeMethod(method, real, arguments)));
        process().services.add(type, () -> changed, Map.of(Constants.SERVICE_RANKING, 1));
    }

    /** Counts from now on how often one bundle lists the pin set. */
    public AtomicLong countScans(Feature feature) {
        String bundle = process().component(feature).getClass().getPackageName();
        PinState real = get(PinState.class);
        AtomicLong scans = new AtomicLong();
        override(PinState.class, "list", after -> {
            if (Stream.of(Thread.currentThread().getStackTrace())
                    .anyMatch(frame -> frame.getClassName().startsWith(bundle))) {
                scans.incrementAndGet();
            }
            return real.list((Cid) after[0]);
        });
        return scans;
    }

    /** Writes a pin with exactly its allocations, as a peer of IPFS Cluster can. */
    public void write(Pin pin) {
        SimulatedCluster.await(get(Consensus.class).logPin(pin));
    }

    /** The pin in its pin set. */
    public Optional<Pin> pin(Cid cid) {
        return get(PinState.class).get(cid);
    }

    public SimulatedClient operator() {
        return as(Caller.operator("", ""));
    }

    public SimulatedClient as(Caller caller) {
        return new SimulatedClient(this, caller, "127.0.0.1");
    }

    /** The codes of its problems. */
    public List<String> problems() {
        return process().all(ProblemSource.class).stream()
                .flatMap(source -> source.problems().stream())
                .map(Problem::code)
                .toList();
    }

    @Override
    public String toString() {
        return "peer" + index;
    }
}
