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
package org.pinion.webhooks;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;

/**
 * What the classes of this bundle work with.
 *
 * @param self this peer
 * @param lane owns all mutable state of the bundle, unless a class says otherwise
 */
record WebhookServices(PeerId self, Executors executors, Lane lane, Parts parts, WebhookClient client) {
    static final Duration QUERY_TIMEOUT = Duration.ofSeconds(4);

    long nowMillis() {
        return executors.clock().millis();
    }

    /** A service that is there; a lane does not wait for one. */
    <T> T require(Class<T> type) {
        T service = parts.of(type).now();
        if (service == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, type.getSimpleName() + " is not available; try again");
        }
        return service;
    }

    /** The other trusted members that are alive. */
    List<PeerId> otherPeers() {
        PeerNames names = require(PeerNames.class);
        TrustPolicy trust = require(TrustPolicy.class);
        return names.members().stream()
                .filter(peer -> !peer.equals(self) && trust.isTrusted(peer) && names.isAlive(peer))
                .toList();
    }

    /** Sends one request to each peer. The future has the responses of those that answered in time, and does not fail. */
    CompletableFuture<Map<PeerId, Map<String, Object>>> askAll(
            List<PeerId> peers, String query, Map<String, ?> request) {
        Map<PeerId, Map<String, Object>> responses = new ConcurrentHashMap<>();
        CompletableFuture<?>[] calls = peers.stream()
                .map(peer -> parts.of(PeerQueries.class)
                        .call(queries -> queries.call(peer, query, request, QUERY_TIMEOUT))
                        .thenAccept(response -> responses.put(peer, response))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls).handle((all, someFailed) -> responses);
    }

    /** Runs a task in the lane for a caller on another thread. */
    <T> CompletableFuture<T> inLane(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, lane);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new ClusterException(ErrorCode.UNAVAILABLE, "the webhooks are busy or stopping; try again", e));
        }
    }

    /** For the continuation of work that the lane began. */
    Executor backInLane() {
        return lane::executeAlways;
    }
}
