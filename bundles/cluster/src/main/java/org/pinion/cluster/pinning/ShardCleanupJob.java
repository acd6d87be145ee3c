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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unpins the parts of sharded content that this peer has retained, once no root uses them. It runs every {@code state_sync_interval}
 * while there are any. Any thread.
 */
final class ShardCleanupJob {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));
    private static final int KEPT_AT_ONCE = 10_000;
    private static final Column<Cid, byte[]> KEPT = Column.source(
            Space.META,
            "cluster/kept/",
            ColumnCodec.CID,
            ColumnCodec.EMPTY,
            "retained parts of sharded content that may have no root");

    private final Part<ClusterConfig> config;
    private final Part<AuditLog> audit;
    private final Part<PinState> state;
    private final Part<Datastore> datastore;
    private final ConsensusGateway gateway;
    private final ShardedPins content;
    private final Job job;
    private volatile boolean ready;

    /** {@code removals} runs one removal of sharded content at a time. */
    ShardCleanupJob(LocalPeer peer, ConsensusGateway gateway, ShardedPins content, Workers removals) {
        config = peer.part(ClusterConfig.class);
        audit = peer.part(AuditLog.class);
        state = peer.part(PinState.class);
        datastore = peer.part(Datastore.class);
        this.gateway = gateway;
        this.content = content;
        job = peer.job("shards.cleanup", JobScope.EVERY_PEER)
                .backoff(BACKOFF)
                .pausable()
                .buildAsync(run -> removals.call("too many concurrent calls", () -> cleanUp(run)));
        config.listen(this::plan);
        datastore.listen(this::plan);
    }

    void peerReady() {
        ready = true;
        plan();
    }

    /** A peer that has just started may not have the roots yet, so no check runs at once. */
    private void plan() {
        ClusterConfig current = ready ? config.now() : null;
        if (current != null) {
            job.wakeAfter(current.settings().stateSyncInterval());
        }
    }

    /** Records parts that may have no root. Blocks on the disk. */
    void retain(List<Cid> parts) {
        Datastore store = datastore.now();
        if (store == null) {
            return;
        }
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        parts.forEach(part -> batch.mark(KEPT, part));
        try {
            store.write(batch, Datastore.Durability.SYNC);
            plan();
        } catch (ClusterException full) {
            // An unpin that is meant to free disk space must not fail because the disk is full.
            LOG.warn("cannot record the retained shards, so they will stay pinned: {}", full.getMessage());
        }
    }

    private Next cleanUp(JobRun run) {
        Datastore store = datastore.now();
        ClusterSettings settings = config.get().settings();
        if (store == null || settings.followerMode()) {
            return Next.IDLE;
        }
        run.progress("");
        if (gateway.isCaughtUp()) {
            releaseUnused(run, store);
        }
        return KEPT.isEmpty(store) ? Next.IDLE : Next.after(settings.stateSyncInterval());
    }

    private void releaseUnused(JobRun run, Datastore store) {
        WriteBatch done = new WriteBatch(Purpose.MAKING_ROOM);
        List<Pin> shards = new ArrayList<>();
        try (Cursor<Cid> parts = KEPT.keysAfter(store, null)) {
            for (Cid cid = parts.next(); cid != null && shards.size() < KEPT_AT_ONCE; cid = parts.next()) {
                Pin pin = state.get().get(cid).orElse(null);
                if (pin != null && pin.type() == PinType.CLUSTER_DAG && !hasRoot(pin)) {
                    if (content.isBeingAdded(pin, null)) {
                        return; // its shards would seem to be in use
                    }
                    release(pin);
                }
                if (pin == null || pin.type() != PinType.SHARD) {
                    done.delete(KEPT, cid);
                } else if (!content.isBeingAdded(pin, null)) {
                    shards.add(pin);
                }
            }
        }
        ShardedPins.Usage usage = content.findUnused(shards, null);
        if (usage.unread() == null) {
            for (Pin shard : shards) {
                if (usage.free().contains(shard.cid())) {
                    release(shard);
                }
                // A shard that other content uses is unpinned together with that content.
                done.delete(KEPT, shard.cid());
            }
        } else {
            run.progress("waits for the cluster DAG " + usage.unread());
        }
        if (!done.isEmpty()) {
            store.write(done, Datastore.Durability.LATER);
        }
    }

    private void release(Pin part) {
        if (content.unpinAndWait(part)) {
            PinRemover.report(audit.now(), part.cid(), "no sharded content uses it any more");
        }
    }

    private boolean hasRoot(Pin dag) {
        return Optional.ofNullable(dag.reference())
                .flatMap(state.get()::get)
                .map(Pin::reference)
                .filter(dag.cid()::equals)
                .isPresent();
    }
}
