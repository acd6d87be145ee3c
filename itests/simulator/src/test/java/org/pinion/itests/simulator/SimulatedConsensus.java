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

import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.consensus.common.ChangeFeed;
import org.pinion.consensus.common.EngineGate;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.consensus.common.StoredRecords;
import org.pinion.consensus.common.SwappableEngine;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustSource;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.state.PinStateComponent;
import org.pinion.state.ProtobufPinCodec;

/** What the simulated CRDT and Raft have in common. Both keep the real rows on the peer's disk. */
abstract class SimulatedConsensus extends StoredRecords
        implements Consensus, ConditionalConsensus, Membership, TrustPolicy, TrustSource, SwappableEngine {

    final SimulatedProcess process;
    final SimulatedPeer peer;
    final SimulatedCluster cluster;
    final PinStateComponent state;
    final PinCodec codec = new ProtobufPinCodec();
    final ChangeFeed feed;
    final RecordFeed recordFeed;
    final SimulatedCluster.Mode mode;

    /** They end with this component. */
    final Parts parts;

    final EngineGate gate;

    /** False while a swap has stopped it. */
    boolean isRunning;

    private final List<PeerId> bootstrap;
    private List<Object> listedFor = List.of();
    private TrustInForce listed;

    SimulatedConsensus(SimulatedProcess process, PinStateComponent state, SimulatedCluster.Mode mode) {
        this.mode = mode;
        this.process = process;
        this.state = state;
        peer = process.peer;
        cluster = peer.cluster;
        bootstrap = peer.bootstrap.stream().map(contact -> contact.id).toList();
        feed = new ChangeFeed(() -> process.all(PinsetListener.class));
        recordFeed = new RecordFeed(this::recordListeners);
        parts = new Parts(process.services.context());
        gate = new EngineGate(engine(), parts);
        followEngineRow();
    }

    private void followEngineRow() {
        boolean mayRun = gate.mayRun(process.store);
        if (mayRun) {
            cluster.engineStarts(mode);
        }
        isRunning = mayRun;
    }

    @Override
    public final String engine() {
        return mode.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public CompletionStage<Void> refresh() {
        followEngineRow();
        cluster.replicate();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Optional<String> pendingWork() {
        return isRunning && !isBehind() ? Optional.empty() : Optional.of("is catching up");
    }

    @Override
    protected EngineGate gate() {
        return gate;
    }

    void close() {
        gate.close();
        parts.close();
    }

    /** A wait for a majority, which a swap holds or answers. */
    final CompletionStage<Void> quorumCall(
            Function<RecordQuorum, CompletionStage<Void>> again, Supplier<CompletionStage<Void>> now) {
        return gate.barrier(RecordQuorum.class, again, now, () -> null);
    }

    abstract CompletionStage<RecordReader> barrier(RecordReader local);

    /** {@link SimulatedPeer#trusts} as the value of {@code trusted_peers}, to which the daemon adds the peers of {@code --bootstrap}. */
    TrustInForce configured() {
        List<Object> now = List.of(peer.trusts, cluster.peers.size(), cluster.joining);
        if (!now.equals(listedFor)) {
            listedFor = now;
            listed = new TrustInForce(
                    peer.trusts.test(
                            PeerId.ofBytes(Multihash.sha256(new byte[0]).bytes())),
                    Stream.concat(
                                    bootstrap.stream(),
                                    cluster.peers.stream()
                                            .map(other -> other.id)
                                            .filter(peer.trusts))
                            .collect(Collectors.toSet()));
        }
        return listed;
    }

    List<RecordListener> recordListeners() {
        return process.all(RecordListener.class);
    }

    /** Writes a pin, or removes it if {@code pin} is null. */
    abstract CompletionStage<Void> log(Cid cid, Pin pin);

    abstract CompletionStage<RecordCommit.Outcome> log(RecordCommit commit);

    abstract CompletionStage<Boolean> log(PinWrite write);

    @Override
    public CompletionStage<Boolean> write(PinWrite write) {
        peer.pinWrites++;
        return gate.write(write, () -> after(peer.beforePinWrite, () -> logChecked(write)));
    }

    private CompletionStage<Boolean> logChecked(PinWrite write) {
        Optional<String> fault = cluster.writeCheck.apply(peer, write);
        return log(write).thenApply(accepted -> {
            if (accepted && fault.isPresent()) {
                String text = String.format(
                        Locale.ROOT,
                        "at %.3f, the %s write of content %d by %s %s: from %s to %s",
                        cluster.loop.nanos() / 1e9,
                        write.intent(),
                        TrackerFakes.number(write.pin().cid()),
                        peer,
                        fault.get(),
                        describe(write.read().stored()),
                        describe(write.pin()));
                // The writer would catch an error that is thrown here.
                cluster.loop.schedule(Duration.ZERO, () -> {
                    throw new AssertionError(text);
                });
            }
            return accepted;
        });
    }

    private String describe(Pin pin) {
        return pin == null
                ? "no pin"
                : pin.allocations().stream().map(cluster::peer).toList() + " " + PinTerms.of(pin.options()) + " "
                        + pin.options().mode();
    }

    @Override
    public CompletionStage<Boolean> write(PinWrite write, InlinePermit permit) {
        peer.lastWriteAllowedInline = permit.allowsCurrentThread();
        return write(write);
    }

    /** Runs the test's hook, and then the write, a moment after the call. */
    final <T> CompletionStage<T> after(Deque<Runnable> hooks, Supplier<CompletionStage<T>> write) {
        return process.<CompletionStage<T>>call(() -> {
                    if (!hooks.isEmpty()) {
                        hooks.remove().run();
                    }
                    process.checkAlive();
                    if (!isRunning) {
                        throw new ClusterException(ErrorCode.UNAVAILABLE, "the consensus is stopped");
                    }
                    return write.get();
                })
                .thenCompose(written -> written);
    }

    @Override
    public CompletionStage<Void> logPin(Pin pin) {
        peer.pinWrites++;
        return gate.logPin(pin, () -> after(peer.beforePinWrite, () -> log(pin.cid(), pin)));
    }

    @Override
    public CompletionStage<Void> logUnpin(Pin pin) {
        peer.pinWrites++;
        return gate.logUnpin(pin, () -> after(peer.beforePinWrite, () -> log(pin.cid(), null)));
    }

    @Override
    protected RecordFeed recordFeed() {
        return recordFeed;
    }

    @Override
    public CompletionStage<RecordReader> barrier() {
        RecordReader local = RecordReader.of(this);
        return gate.readBarrier(local, () -> barrier(local));
    }

    @Override
    public boolean isBehind() {
        return !isCaughtUp();
    }

    @Override
    protected CompletionStage<RecordCommit.Outcome> submit(RecordCommit commit) {
        return after(peer.beforeRecordWrite, () -> log(commit))
                .thenCompose(written -> after(peer.afterRecordWrite, () -> CompletableFuture.completedFuture(written)));
    }

    @Override
    protected Datastore store() {
        return process.store;
    }

    @Override
    public Optional<String> unavailable() {
        return peer.follower ? Optional.of(FOLLOWER) : Optional.empty();
    }

    @Override
    public Optional<PeerId> leader() {
        return Optional.empty();
    }

    @Override
    public CompletionStage<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }
}
