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
package org.pinion.consensus.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.Answers;
import org.pinion.consensus.common.ChangeFeed;
import org.pinion.consensus.common.PinChange;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.observations.Figure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This peer in its cluster, from the start of the engine to its end: writes go to the leader, others' questions are answered. */
final class RaftNode implements Writes.Peer, PinMachine.Observer {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final int MAX_TASKS = 8192;
    /** How late other peers may hear of a change when no other one follows: a message for each costs as much as a change. */
    private static final Duration NEWS = Duration.ofMillis(50);

    private static final Duration MOST_TO_END = Duration.ofSeconds(8);

    private static final Duration RELEASE_PAUSE = Duration.ofMillis(2);
    private static final Duration RELEASE_RETRY = Duration.ofSeconds(5);

    private final PeerId self;
    private final Transport transport;
    private final Lane lane;
    private final Answers answers;
    private final ChangeFeed feed;
    private final HostRpc rpc;
    private final PinMachine machine;
    private final Engine engine;
    private final Redirects redirects;
    private final Writes writes;
    private final Members members;
    private final Readiness readiness;
    private final Executors executors;
    /** The engine calls this object before it is complete. */
    private volatile boolean started;
    /** Nothing gets into the log any more, also if there is room again; the rest of the engine does not notice. */
    private volatile boolean logFailed;

    private final AtomicBoolean telling = new AtomicBoolean();

    /**
     * What a node works with.
     *
     * @param self this peer
     * @param transport to the others; the node closes it
     * @param executors for its threads
     * @param listeners who hears of changes, read each time
     */
    record Means(PeerId self, Transport transport, Executors executors, Supplier<List<PinsetListener>> listeners) {}

    /** Starts the engine. */
    RaftNode(Means means, Settings settings, Storage storage, DataFolder folder, boolean join) throws IOException {
        self = means.self();
        transport = means.transport();
        executors = means.executors();
        feed = new ChangeFeed(means.listeners());
        lane = means.executors().lane("consensus.raft", MAX_TASKS);
        answers = Answers.atOnce(means.executors(), "consensus.raft.answers");
        try {
            TreeSet<PeerId> founders = new TreeSet<>(settings.initPeerset());
            founders.add(self);
            DataFolder.Start start = join ? folder.join(storage) : folder.open(storage, List.copyOf(founders), this);
            rpc = new HostRpc(transport, settings.networkTimeout());
            machine = new PinMachine(storage, !start.founders().isEmpty(), this);
            engine = Engine.start(self, start.founders(), start.fresh(), folder.path(), settings, rpc, machine);
        } catch (IOException | RuntimeException e) {
            lane.close();
            answers.close();
            transport.close();
            throw e;
        }
        redirects = new Redirects(transport, engine);
        writes = new Writes(lane, this, settings, answers, means.executors()::nanoTime);
        members = new Members(self, engine, transport, redirects, settings, means.executors());
        readiness = new Readiness(engine, members, lane, settings);
        transport.serve(this::answer);
        readiness.look();
        started = true;
        readiness.ready().thenRun(() -> lane.executeAlways(this::releaseUnpins));
    }

    private void releaseUnpins() {
        try {
            if (machine.releaseUnpins()) {
                lane.schedule(RELEASE_PAUSE, this::releaseUnpins);
            }
        } catch (ClusterException e) {
            LOG.debug("the unpins that were deferred during the catch-up have to wait: {}", e.getMessage());
            lane.schedule(RELEASE_RETRY, this::releaseUnpins);
        }
    }

    private CompletionStage<byte[]> answer(PeerId asking, Question question, byte[] content) throws IOException {
        return switch (question) {
            case WRITE -> {
                ByteBuffer request = ByteBuffer.wrap(content);
                UUID client = new UUID(request.getLong(), request.getLong());
                long number = request.getLong();
                byte[] entry = new byte[request.remaining()];
                request.get(entry);
                Change.decode(ByteBuffer.wrap(entry)); // what cannot be read must not get into the log
                yield engine.agree(client, number, entry).thenApply(index -> {
                    rpc.tellCommit(asking); // which waits until it is in its pin set
                    tellOthersSoon();
                    return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
                });
            }
            case ADD_PEER -> members.addHere(PeerId.ofBytes(content)).thenApply(done -> new byte[0]);
            case REMOVE_PEER -> members.removeHere(PeerId.ofBytes(content)).thenApply(done -> new byte[0]);
            case STATUS -> CompletableFuture.completedFuture(engine.view().encode());
            default -> engine.answer(asking, question, content);
        };
    }

    /** The next entries bring the news, if there are any: a message of its own would only delay them. */
    private void tellOthersSoon() {
        if (telling.compareAndSet(false, true)) {
            lane.schedule(NEWS, () -> {
                telling.set(false);
                rpc.tellCommit(null);
            });
        }
    }

    @Override
    public void changed(List<PinChange> changes) {
        feed.synced(changes);
    }

    @Override
    public void leaderChanged() {
        if (started) {
            lane.executeAlways(redirects::look); // the engine holds its locks
        }
    }

    /** A leader answers when its own pin set has a change, so that all would wait for this peer's disk. */
    @Override
    public void stuck() {
        if (started) {
            members.leadNoMoreSoon();
        }
    }

    @Override
    public void stopped(String reason) {
        LOG.error("raft stops: {}", reason);
        logFailed = true;
    }

    /** Adds or changes a pin, or removes one. */
    CompletionStage<Void> write(Change change) {
        return writes.submit(change);
    }

    @Override
    public @Nullable PeerId leader() {
        return engine.leader();
    }

    @Override
    public CompletionStage<Long> agree(PeerId leader, UUID client, long number, byte[] entry, Duration atMost) {
        return leader.equals(self)
                ? engine.agree(client, number, entry).thenApply(index -> {
                    tellOthersSoon();
                    return index;
                })
                : redirects
                        .ask(leader, Question.WRITE, Writes.request(client, number, entry), atMost)
                        .thenApply(index -> ByteBuffer.wrap(index).getLong());
    }

    @Override
    public CompletableFuture<Void> applied(long index) {
        return engine.applied(index);
    }

    /** Who comes and goes. */
    Members members() {
        return members;
    }

    /** Completes when this peer is a member and up to date. */
    CompletionStage<Void> ready() {
        return readiness.ready();
    }

    /** Whether the engine still works. */
    boolean isAlive() {
        return engine.isAlive() && !logFailed;
    }

    /** Numbers for whoever watches many peers. */
    List<Figure> figures() {
        return engine.figures();
    }

    /** Takes no more writes, hands leadership over, and ends; what waits for a leader fails. Blocks for some seconds at most. */
    void close() {
        writes.refuse();
        settle();
        members.leadNoMore();
        readiness.close();
        lane.close(Duration.ofSeconds(2));
        writes.failAll();
        members.close();
        transport.serveNoMore(); // first: an engine that ends complains about each question
        endEngine();
        transport.close();
        answers.close();
    }

    /** It waits for threads of its own without a bound. */
    private void endEngine() {
        try (Workers ending = executors.workers("consensus.raft.end", 1, 1)) {
            ending.call("the engine of raft cannot be ended", () -> {
                        engine.close();
                        return null;
                    })
                    .get(MOST_TO_END.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (java.util.concurrent.TimeoutException e) {
            LOG.warn("the engine did not end within {} s, this peer goes on without it", MOST_TO_END.toSeconds());
        } catch (java.util.concurrent.ExecutionException e) {
            LOG.warn("the engine did not end well: {}", ClusterException.of(e).getMessage());
        }
    }

    /** Gives the writes that are under way the time of a few syncs. */
    private void settle() {
        CompletableFuture<Void> idle = new CompletableFuture<>();
        lookIdle(idle);
        try {
            idle.get(2, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
            LOG.debug("some writes are still under way");
        }
    }

    private void lookIdle(CompletableFuture<Void> idle) {
        lane.executeAlways(() -> {
            if (writes.isIdle()) {
                idle.complete(null);
            } else if (!idle.isDone()) {
                lane.schedule(Duration.ofMillis(5), () -> lookIdle(idle));
            }
        });
    }

    /** What a caller hears while there is no node. */
    static ClusterException away() {
        return new ClusterException(
                ErrorCode.UNAVAILABLE, "raft is not running: this peer starts or stops, or the datastore is away");
    }
}
