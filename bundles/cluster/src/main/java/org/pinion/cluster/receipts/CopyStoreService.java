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
package org.pinion.cluster.receipts;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.cluster.common.Futures;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ReceiptSupport;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.CopyStore;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.NodeReceipts;
import org.pinion.toolkit.internal.NodeReceipts.Dag;
import org.pinion.toolkit.internal.NodeReceipts.State;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;

/** Implements {@link CopyStore} for this peer as a writer, and assembles its side as a holder. Any thread. */
public final class CopyStoreService implements CopyStore {
    /** Beyond this many holders, the queues of the idle ones are dropped. */
    private static final int MAX_IDLE_QUEUES = 256;

    private final LocalPeer local;
    private final Queries queries;
    private final PeerDirectory directory;
    private final ReceiptSupport support;
    private final Part<Members> members;
    private final Lane timers;
    private final Workers ownStores;
    private final ReceiptReviewJob review;
    private final StoreHandler handler;
    private final DagPusher pusher;
    private final Map<PeerId, HolderQueue> queues = new ConcurrentHashMap<>();

    /** The service ends with the peer's parts. */
    public CopyStoreService(LocalPeer local) {
        this.local = local;
        queries = new Queries(local.parts());
        directory = new PeerDirectory(local);
        support = new ReceiptSupport(local);
        members = local.part(Members.class);
        timers = local.executors().lane("cluster.receipts.timers", 4 * MAX_IDLE_QUEUES);
        // One batch with DAGs, and one with settled receipts.
        ownStores = local.executors().workers("cluster.receipts", 2, 2);
        review = new ReceiptReviewJob(local, timers);
        handler = new StoreHandler(local, timers, review);
        pusher = new DagPusher(local);
        local.parts().untilClosed(() -> {
            timers.closeNow();
            ownStores.close();
            pusher.close();
            handler.close();
        });
    }

    /** Registers the service, answers writers, and starts the review. */
    public void register(Registrations services) {
        queries.answer(StoreProtocol.STORE, handler::answer);
        services.add(ProblemSource.class, review);
        services.add(ReceiptProofs.class, review.proofs());
        local.parts().provide(CopyStore.class, this);
        review.start();
    }

    @Override
    public boolean issuesReceipts(PeerId peer) {
        return peer.equals(local.id())
                ? support.isIssuing()
                : directory.lastPing(peer).profile().issuesReceipts();
    }

    @Override
    public CompletionStage<Void> store(PeerId holder, Receipt receipt, List<Block> blocks) {
        Dag dag = new Dag(receipt, List.copyOf(blocks));
        long bytes = StoreProtocol.encodedBytes(dag);
        if (receipt.id() == NodeReceipts.ROOT_ONLY) {
            return CompletableFuture.failedFuture(
                    new ClusterException(ErrorCode.NOT_SUPPORTED, "the ID of a receipt must not be 0; draw another"));
        }
        if (blocks.size() > MAX_BLOCKS || bytes > StoreProtocol.MAX_BATCH_BYTES) {
            return CompletableFuture.failedFuture(new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    receipt.root() + " has " + blocks.size() + " blocks with " + bytes
                            + " bytes, and the limits of one store are " + MAX_BLOCKS + " and " + MAX_BYTES
                            + "; send its blocks as a stream"));
        }
        return members.call(current -> {
            requireMayHoldContent(current.snapshot().of(holder));
            return queue(holder).store(dag, bytes);
        });
    }

    static void requireMayHoldContent(MemberState peer) {
        if (!peer.mayHoldContent()) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    "no receipt is issued, because " + peer.name() + " " + peer.contentRefusal());
        }
    }

    @Override
    public void settle(PeerId holder, Receipt receipt) {
        queue(holder).settle(receipt, State.SETTLED);
    }

    @Override
    public void settleCommitted(PeerId holder, Receipt receipt) {
        queue(holder).settle(receipt, State.COMMITTED);
    }

    private HolderQueue queue(PeerId holder) {
        if (queues.size() > MAX_IDLE_QUEUES) {
            queues.values().removeIf(HolderQueue::isIdle);
        }
        return queues.computeIfAbsent(
                holder, peer -> new HolderQueue(local.executors(), timers, batch -> send(peer, batch)));
    }

    /** The fragments of a batch travel at the same time. */
    private CompletionStage<Map<Receipt, ClusterException>> send(PeerId holder, StoreBatch batch) {
        if (holder.equals(local.id())) {
            return ownStores.call("this peer is stopping", () -> handler.store(holder, batch));
        }
        try {
            return pusher.pushLarge(holder, batch).thenCompose(rest -> request(holder, rest));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletionStage<Map<Receipt, ClusterException>> request(PeerId holder, StoreBatch batch) {
        List<CompletableFuture<StoreProtocol.Response>> responses =
                StoreProtocol.encode(local.executors().random().nextLong(), batch).stream()
                        .map(fragment -> queries.send(holder, StoreProtocol.STORE, fragment)
                                .thenApply(PeerOutcome::orThrow))
                        .toList();
        return Futures.all(responses).thenApply(all -> StoreProtocol.refusals(batch, all));
    }
}
