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
package org.pinion.cluster.heartbeat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.PluginCalls;
import org.pinion.spi.ClusterException;
import org.pinion.spi.IpfsId;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;

/**
 * Caches the identity of this peer's IPFS node. However many callers there are, the node gets one request at a time and
 * at most one a second. Any thread; never blocks.
 */
public final class IpfsIdCache {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration FRESH = Duration.ofSeconds(1);
    private static final Duration HUNG_AFTER = Duration.ofMinutes(1);

    private final Executors executors;
    private final Part<IpfsConnector> ipfs;
    private IpfsId last = new IpfsId(null, List.of(), "the IPFS node has not responded yet");
    private @Nullable IpfsConnector asked;
    private long askedNanos;
    private @Nullable CompletableFuture<IpfsId> asking;
    /** The last request to the connector, which may still be running after it has timed out here. */
    private CompletableFuture<IpfsId> request = CompletableFuture.completedFuture(last);

    public IpfsIdCache(LocalPeer peer) {
        executors = peer.executors();
        ipfs = peer.part(IpfsConnector.class);
    }

    /**
     * Returns the cached identity and starts a refresh. While the node does not respond, that is its last identity with
     * the error.
     */
    public IpfsId current() {
        if (this.ipfs.now() == null) {
            return new IpfsId(null, List.of(), "no IPFS connector is available");
        }
        refresh();
        synchronized (this) {
            return last;
        }
    }

    /** Asks the node unless the cache is fresh. Completes with the identity that is known then, and never fails. */
    CompletionStage<IpfsId> refresh() {
        IpfsConnector ipfs = this.ipfs.now();
        CompletableFuture<IpfsId> answer = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<IpfsId> running = asking;
            long nanos = executors.nanoTime();
            boolean same = ipfs == null || ipfs.equals(asked);
            if (running != null && same) {
                return running;
            }
            boolean hangs = !request.isDone() && nanos - askedNanos < HUNG_AFTER.toNanos();
            if (ipfs == null || same && (hangs || nanos - askedNanos < FRESH.toNanos())) {
                return CompletableFuture.completedFuture(last);
            }
            asked = ipfs;
            askedNanos = nanos;
            asking = answer;
        }
        CompletableFuture<IpfsId> answering = PluginCalls.call(ipfs::id);
        synchronized (this) {
            request = answering;
        }
        ThreadClock.current()
                .orTimeout(answering.copy(), TIMEOUT)
                .whenComplete((node, failure) -> answer.complete(answered(answer, node, failure)));
        return answer;
    }

    private synchronized IpfsId answered(
            CompletableFuture<IpfsId> question, @Nullable IpfsId node, @Nullable Throwable failure) {
        if (!question.equals(asking)) {
            return last; // the connector was replaced while this request ran
        }
        asking = null;
        if (node != null) {
            last = node;
        } else {
            String text = failure instanceof TimeoutException
                    ? "no response within " + TIMEOUT.toSeconds() + " s"
                    : failure == null ? null : ClusterException.of(failure).getMessage();
            last = new IpfsId(last.id(), last.addresses(), text == null ? "the IPFS node did not respond" : text);
        }
        return last;
    }
}
