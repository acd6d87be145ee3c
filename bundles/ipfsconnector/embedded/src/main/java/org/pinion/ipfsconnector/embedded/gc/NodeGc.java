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
package org.pinion.ipfsconnector.embedded.gc;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.EmptyDirectory;
import org.pinion.ipfsconnector.embedded.blockstore.SpaceReclaimer;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.informer.internal.InformerTrigger;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.query.Queries;

/** The garbage collection of one embedded node. It registers its own problems, metrics and status query. Thread-safe. */
public final class NodeGc implements AutoCloseable {
    private final Lane lane;
    private final GcStatus status;
    private final GcRunner runner;

    private final GcJob job;
    private final AtomicBoolean operatorRuns = new AtomicBoolean();

    /**
     * What garbage collection uses of its node.
     *
     * @param repos returns null while the datastore is unavailable
     */
    public record Node(Supplier<@Nullable NodeRepo> repos, IpfsNetwork network) {}

    public NodeGc(GcSettings settings, Node node, Parts parts, Executors executors) {
        Part<EventLog> events = parts.of(EventLog.class);
        Part<InformerTrigger> informers = parts.of(InformerTrigger.class);
        lane = executors.lane("ipfsconnector.embedded.gc", 1024);
        status = new GcStatus(
                settings, executors.clock(), event -> publish(events, event), () -> ended(informers.now()));
        runner = new GcRunner(settings, node.network(), executors, lane, status, new AwaitedPins(parts));
        Part<ReclaimableContent> trash = parts.of(ReclaimableContent.class);
        SpaceRequests requests = new SpaceRequests();
        SpaceRecovery recovery = new SpaceRecovery(settings, runner, trash, requests, status);
        job = new GcJob(settings, node.repos(), recovery, requests, status, parts, executors);
        parts.provide(ProblemSource.class, status::problems);
        parts.provide(FigureSource.class, status::figures);
        new Queries(parts)
                .answer(
                        GcStatus.QUERY,
                        (caller, request) ->
                                status.report(available(node).blocks().stat()));
        new Queries(parts)
                .answer(
                        TrashProtocol.GIVE_WAY,
                        (caller, request) -> new TrashProtocol.Freed(
                                available(node).pinner().freeForRepair(request.freeBytes(), trash.now())));
    }

    private static void publish(Part<EventLog> events, Event event) {
        EventLog log = events.now();
        if (log != null) {
            log.publish(event);
        }
    }

    /** Until its next metrics, a peer that was at its high-water mark gets no new copies. */
    private void ended(@Nullable InformerTrigger informers) {
        if (informers != null) {
            informers.measureSoon();
        }
        job.wake();
    }

    /** What the blockstore calls when it grows or is full. */
    public SpaceReclaimer reclaimer() {
        return job;
    }

    /** A collection that an operator asked for. It waits for an automatic one, and fails beside another operator's. */
    public Cursor<Removed> collect(NodeRepo repo) {
        return new OperatorGarbageRun(operatorRuns, () -> {
            repo.blocks().receipts().awaitRecent();
            return runner.start(repo, GcTrigger.OPERATOR);
        });
    }

    /**
     * Removes one block; does nothing if it is absent.
     *
     * @throws ClusterException {@code BAD_REQUEST} if it is pinned or held, {@code STORAGE} if that is unknown
     */
    public void remove(NodeRepo repo, Cid cid) {
        if (operatorRuns.get()) {
            throw GcRunner.alreadyRunning();
        }
        Blockstore store = repo.blocks();
        boolean isKept = !runner.remove(repo, cid) && store.contains(cid);
        if (isKept && !(EmptyDirectory.is(cid) && store.entry(cid.multihash()) == null)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "block " + cid + " is pinned or being added; unpin its root first");
        }
    }

    @Override
    public void close() {
        job.close();
        lane.close();
    }

    private static NodeRepo available(Node node) {
        NodeRepo repo = node.repos().get();
        if (repo == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the datastore is unavailable; try again");
        }
        return repo;
    }
}
