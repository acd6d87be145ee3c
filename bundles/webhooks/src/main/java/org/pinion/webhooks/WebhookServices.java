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

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.credential.Creators;
import org.pinion.toolkit.credential.SecretEpochs;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobBuilder;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.table.TableRows;

/**
 * What the classes of this bundle work with.
 *
 * @param self this peer
 * @param lane owns all mutable state of the bundle, unless a class says otherwise
 */
record WebhookServices(
        PeerId self,
        Executors executors,
        Lane lane,
        Parts parts,
        WebhookClient client,
        Queries queries,
        Creators creators,
        SecretEpochs epochs,
        TableRows<WebhookRow> targets,
        TableRows<DisabledTarget> disabled) {
    /** Defines a job that runs in the lane. */
    JobBuilder job(String name, JobScope scope) {
        return Job.define("webhooks." + name, scope, parts, executors).on(lane);
    }

    /** The step at a time of the wall clock; none for {@link Long#MAX_VALUE}. */
    Next at(long millis) {
        return millis == Long.MAX_VALUE ? Next.IDLE : Next.at(Instant.ofEpochMilli(millis), executors.clock());
    }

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

    /** The rows of the targets, by name. Any thread that may block. */
    List<WebhookRow> rows() {
        // Concurrent additions on several peers can exceed the limit.
        return targets.scan("").take(2 * Webhooks.MAX_TARGETS);
    }

    /** The target of a row; empty if this peer cannot decrypt it now. Any thread that may block. */
    Optional<WebhookTarget> open(WebhookRow row) {
        return row.open(parts.of(Sealer.class).now())
                .or(() -> copies().get(row.copyId()).map(row::targetOf));
    }

    boolean hasEnded(WebhookRow row) {
        return creators.hasEnded(row.creator(), executors.clock().instant());
    }

    TargetCopies copies() {
        return new TargetCopies(parts.of(Datastore.class));
    }

    /** The other trusted members that are alive. */
    List<PeerId> otherPeers() {
        PeerNames names = require(PeerNames.class);
        TrustPolicy trust = require(TrustPolicy.class);
        return names.members().stream()
                .filter(peer -> !peer.equals(self) && trust.isTrusted(peer) && names.isAlive(peer))
                .toList();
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
}
