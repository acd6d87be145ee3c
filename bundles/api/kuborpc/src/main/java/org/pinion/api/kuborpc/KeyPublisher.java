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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.RequestDeadline;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.names.IpnsRouting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the names of the node's own keys, and republishes them before they expire. Blocks. Thread-safe. */
final class KeyPublisher implements AutoCloseable {
    /** These three are Kubo's. */
    static final Duration FIRST_DELAY = Duration.ofMinutes(1);

    static final Duration INTERVAL = Duration.ofHours(4);
    static final Duration RETRY_DELAY = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(KuboRpcApi.PID);

    private final NodeKeystore keys;
    private final Supplier<IpnsRouting> routing;
    private final Executors executors;
    /** The names that are being published. Guarded by this, like the fields below. */
    private final Set<PeerId> busy = new HashSet<>();

    private @Nullable Lane republisher;
    private boolean closed;

    /**
     * What to publish.
     *
     * @param sequence null continues from the last record
     * @param legacyFields whether the record also has the fields of version 1
     */
    record Publication(
            String value,
            Duration lifetime,
            Duration ttl,
            @Nullable Long sequence,
            boolean legacyFields,
            boolean allowOffline) {}

    /** Has no timer until a name has been published. */
    KeyPublisher(NodeKeystore keys, Supplier<IpnsRouting> routing, Executors executors) {
        this.keys = keys;
        this.routing = routing;
        this.executors = executors;
        if (keys.hasRecords()) {
            startRepublishing();
        }
    }

    /** Signs and publishes a record. A client that stops waiting before the record is sent publishes nothing. */
    void publish(PrivateKey key, Publication wanted, RequestDeadline deadline)
            throws IOException, InterruptedException {
        PeerId name = PeerId.of(key);
        lock(name);
        try {
            // The network counts too, because the key may have been used on another node.
            IpnsRecord previous = Stream.of(keys.lastRecord(name), lookUp(name, deadline))
                    .flatMap(Optional::stream)
                    .max(IpnsRecord.PRECEDENCE)
                    .orElse(null);
            put(next(key, wanted, previous), wanted.allowOffline);
        } finally {
            unlock(name);
        }
        startRepublishing();
    }

    private Optional<IpnsRecord> lookUp(PeerId name, RequestDeadline deadline) {
        try {
            return Optional.of(EmbeddedNode.await(routing.get().lookUp(name), deadline));
        } catch (ClusterException none) {
            return Optional.empty();
        }
    }

    private IpnsRecord next(PrivateKey key, Publication wanted, @Nullable IpnsRecord previous) {
        Instant validUntil = executors.clock().instant().plus(wanted.lifetime);
        long sequence = previous == null ? 0 : previous.sequence();
        if (wanted.sequence != null) {
            if (Long.compareUnsigned(wanted.sequence, sequence) <= 0) {
                throw new KuboApiException("sequence number must be greater than the current record sequence");
            }
            sequence = wanted.sequence;
        } else if (previous != null
                && !(Arrays.equals(previous.value(), wanted.value.getBytes(StandardCharsets.UTF_8))
                        && validUntil.isAfter(previous.validUntil()))) {
            sequence++;
        }
        try {
            IpnsRecord record = IpnsRecord.create(key, wanted.value, sequence, validUntil, wanted.ttl);
            return wanted.legacyFields ? record : record.withoutLegacyFields();
        } catch (IllegalArgumentException e) {
            throw new KuboApiException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Ignores the client's deadline: a record that gets out has to be saved, or the old value would be republished. */
    private void put(IpnsRecord record, boolean allowOffline) throws IOException {
        EmbeddedNode.await(routing.get().put(record, allowOffline), RequestDeadline.unlimited(executors));
        keys.saveRecord(record);
    }

    private synchronized void startRepublishing() {
        if (republisher == null && !closed) {
            Lane lane = executors.lane("api.kuborpc.republisher", 1);
            republisher = lane;
            lane.schedule(FIRST_DELAY, () -> republishAll(lane));
        }
    }

    private void republishAll(Lane lane) {
        boolean complete = true;
        try {
            for (PrivateKey key : keys.list().values()) {
                complete &= republish(key);
            }
        } catch (IOException | KuboApiException e) {
            LOG.warn("cannot republish the node's IPNS names: {}", e.getMessage());
            complete = false;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return;
        }
        lane.schedule(complete ? INTERVAL : RETRY_DELAY, () -> republishAll(lane));
    }

    /** Returns false if it should be retried soon. */
    private boolean republish(PrivateKey key) throws IOException, InterruptedException {
        PeerId name = PeerId.of(key);
        lock(name);
        try {
            IpnsRecord last = keys.lastRecord(name).orElse(null);
            return last == null || send(prolonged(key, last));
        } catch (ClusterException e) {
            LOG.warn("cannot republish {}: {}", IpnsNames.path(name), e.getMessage());
            return !e.code().retryable();
        } finally {
            unlock(name);
        }
    }

    private IpnsRecord prolonged(PrivateKey key, IpnsRecord last) {
        Instant validUntil = executors.clock().instant().plus(IpnsRecord.DEFAULT_LIFETIME);
        String value = new String(last.value(), StandardCharsets.UTF_8);
        return validUntil.isAfter(last.validUntil())
                ? IpnsRecord.create(key, value, last.sequence(), validUntil, last.ttl())
                : last;
    }

    /** Returns whether another node accepted the record. If none did, it still has to stay valid on this one. */
    private boolean send(IpnsRecord record) throws IOException {
        try {
            put(record, false);
            return true;
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            LOG.debug("{}", e.getMessage());
            put(record, true);
            return false;
        }
    }

    /** The wait is bounded by the timeouts of the routing. */
    private synchronized void lock(PeerId name) throws InterruptedException {
        while (!busy.add(name)) {
            wait();
        }
    }

    private synchronized void unlock(PeerId name) {
        busy.remove(name);
        notifyAll();
    }

    @Override
    public void close() {
        Lane lane;
        synchronized (this) {
            closed = true;
            lane = republisher;
        }
        if (lane != null) {
            lane.close(Duration.ofSeconds(1));
        }
    }
}
