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
package org.pinion.cluster.membership;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.ClusterLog;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/** Shuts this peer down once it is no longer a member. Checks every {@code peer_watch_interval}. Any thread. */
final class SelfRemovalJob {
    /** The member that has removed this peer still has to ask it to erase its secrets, and to get the response. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Next POLL = Next.after(Duration.ofMillis(500));

    private final Executors executors;
    private final PeerId self;
    private final Part<ClusterConfig> config;
    private final Part<Consensus> consensus;
    private final Runnable shutdown;
    private final Job job;
    private final AtomicInteger responses = new AtomicInteger();
    private volatile boolean removed;

    /** When the grace began; belongs to the job. */
    private @Nullable Long graceNanos;

    private boolean stopping;

    SelfRemovalJob(LocalPeer peer, Runnable shutdown) {
        self = peer.id();
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        consensus = peer.part(Consensus.class);
        this.shutdown = shutdown;
        job = peer.job("peers.self-removal", JobScope.EVERY_PEER).build(run -> check());
    }

    void checkNow() {
        job.wake();
    }

    /** Reports a removal that the consensus may never show. */
    void removed() {
        removed = true;
        job.wake();
    }

    /** Delays the shutdown until a cursor is closed. */
    <T> Cursor<T> outlasting(Cursor<T> response) {
        AtomicBoolean open = new AtomicBoolean(true);
        responses.incrementAndGet();
        return Cursors.generate(response::next, () -> {
            if (open.getAndSet(false)) {
                responses.decrementAndGet();
            }
            response.close();
        });
    }

    /** Starts the checks before the peer is ready, because a peer that was removed while offline never becomes ready. */
    void partsChanged() {
        next().delay().ifPresent(job::wakeAfter);
    }

    private Next next() {
        ClusterConfig current = config.now();
        return current == null ? Next.IDLE : Next.after(current.settings().peerWatchInterval());
    }

    private Next check() {
        Consensus current = consensus.now();
        List<PeerId> members = current == null ? List.of() : current.peers();
        if (!members.isEmpty() && !members.contains(self)) {
            removed = true;
        }
        if (!removed) {
            return next();
        }
        long now = executors.nanoTime();
        long since = graceNanos == null || responses.get() > 0 ? now : graceNanos;
        graceNanos = since;
        if (now - since < GRACE.toNanos()) {
            return POLL;
        }
        if (!stopping) {
            stopping = true;
            ClusterLog.removed();
            shutdown.run();
        }
        return Next.IDLE;
    }
}
