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
package org.pinion.names.publisher.publishing;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.publisher.keys.PublishingPeers;
import org.pinion.names.publisher.keys.RecordSigner;
import org.pinion.names.publisher.settings.NameSettings;
import org.pinion.names.publisher.store.NameKey;
import org.pinion.names.publisher.store.NameStore;
import org.pinion.names.publisher.store.NameVersion;
import org.pinion.names.publisher.store.VersionHistory;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.names.IpnsRouting;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Signs the records of live versions again before they expire, and sends them to the network. For one lane, which may block. */
public final class Republisher {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final Duration FIRST_RETRY = Duration.ofSeconds(15);
    private static final int MAX_SENDS = 16;
    private static final int MAX_DOUBLINGS = 8;

    private final NameStore store;
    private final NamePublisher publisher;
    private final RecordSigner signer;
    private final PublishingPeers peers;
    private final Executors executors;
    private final Part<IpnsRouting> routing;
    private final Part<NodeBlocks> embeddedNode;
    private final Map<PeerId, Send> sends = new HashMap<>();

    /** The last attempt to send a record, which was the {@code retries + 1}st for that record. */
    private record Send(IpnsRecord record, long nanos, int retries, CompletableFuture<Void> result) {}

    /** Does nothing until it is called. */
    public Republisher(
            NameStore store,
            NamePublisher publisher,
            RecordSigner signer,
            PublishingPeers peers,
            Parts parts,
            Executors executors) {
        this.store = store;
        this.publisher = publisher;
        this.signer = signer;
        this.peers = peers;
        this.executors = executors;
        routing = parts.of(IpnsRouting.class);
        embeddedNode = parts.of(NodeBlocks.class);
    }

    /** Signs the live version with each key whose record is missing or due, if that falls to this peer. */
    public void renew(VersionHistory history, NameSettings settings) {
        NameVersion live = history.live().orElse(null);
        if (live == null || history.keys().isEmpty()) {
            return;
        }
        if (isSequenceTaken(history, live)) {
            if (peers.isSigner(history.keys().get(0))) {
                publisher.supersede(history.name());
            }
            return;
        }
        Duration interval = Collections.min(
                List.of(settings.republishInterval(), settings.lifetime().dividedBy(2)));
        Instant due = executors.clock().instant().plus(settings.lifetime()).minus(interval);
        Map<String, byte[]> signed = new HashMap<>();
        for (NameKey key : history.keys()) {
            IpnsRecord record = history.records().get(key.ipnsName());
            boolean isDue = record == null
                    || record.sequence() != live.sequence()
                    || !record.validUntil().isAfter(due);
            if (isDue && peers.isSigner(key)) {
                signer.signHere(key, live).ifPresent(bytes -> signed.put(key.text(), bytes));
            }
        }
        if (!signed.isEmpty()) {
            store.put(history.name(), live.withRecords(signed));
        }
    }

    /** Whether a peer in another partition, or the former owner of a key, has used the sequence of the live version. */
    private static boolean isSequenceTaken(VersionHistory history, NameVersion live) {
        return history.keys().stream().anyMatch(key -> key.lastSequence() >= live.sequence())
                || history.versions().stream()
                        .anyMatch(other -> other.sequence() == live.sequence()
                                && !other.cid().equals(live.cid()));
    }

    /**
     * Sends the records that are new or due, without waiting. The coordinator does that for the cluster. A peer beside Kubo does it
     * too, because Kubo's gateway does not read the cluster records.
     */
    public void send(List<VersionHistory> histories, boolean isCoordinator, NameSettings settings) {
        IpnsRouting network = routing.now();
        if (network == null || !(isCoordinator || embeddedNode.now() == null)) {
            sends.clear();
            return;
        }
        Map<PeerId, IpnsRecord> records = new HashMap<>();
        histories.forEach(history -> records.putAll(history.records()));
        sends.keySet().retainAll(records.keySet());
        long running =
                sends.values().stream().filter(send -> !send.result.isDone()).count();
        for (IpnsRecord record : records.values()) {
            Send last = sends.get(record.name());
            boolean isRepeat = last != null && !record.isBetterThan(last.record);
            if (running < MAX_SENDS
                    && !record.isExpired(executors.clock().instant())
                    && (last == null || !isRepeat || isDue(last, settings))) {
                int retries = last != null && isRepeat && last.result.isCompletedExceptionally() ? last.retries + 1 : 0;
                sends.put(record.name(), new Send(record, executors.nanoTime(), retries, put(network, record)));
                running++;
            }
        }
    }

    private boolean isDue(Send last, NameSettings settings) {
        long waitNanos = settings.republishInterval().toNanos();
        if (last.result.isCompletedExceptionally()) {
            waitNanos = Math.min(waitNanos, FIRST_RETRY.toNanos() << Math.min(last.retries, MAX_DOUBLINGS));
        }
        return last.result.isDone() && executors.nanoTime() - last.nanos >= waitNanos;
    }

    /** An offline node stores the record all the same, and the send is repeated in case it comes online. */
    private static CompletableFuture<Void> put(IpnsRouting network, IpnsRecord record) {
        return network.put(record, false).exceptionallyCompose(failure -> {
            ClusterException cause = ClusterException.of(failure);
            if (cause.code() == ErrorCode.BAD_REQUEST) {
                LOG.warn(
                        "the record of {} was refused: {}; does another node publish with its key?",
                        IpnsNames.path(record.name()),
                        cause.getMessage());
                return CompletableFuture.completedFuture(null);
            }
            LOG.debug(
                    "the record of {} has not reached the network: {}",
                    IpnsNames.path(record.name()),
                    cause.getMessage());
            return network.put(record, true).thenCompose(stored -> CompletableFuture.failedFuture(cause));
        });
    }
}
