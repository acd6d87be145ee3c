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
package org.pinion.names.publisher;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.publisher.settings.NameSettings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.names.IpnsRouting;
import org.pinion.spi.names.RoutingDisabledException;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the records of names to the network. One peer does that for the cluster. Every other peer beside Kubo does it too, because Kubo's
 * gateway does not read the cluster records. Any thread.
 */
final class SendingJobs {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(15), Duration.ofMinutes(15));
    private static final int MAX_SENDS = 16;

    private final NameStore store;
    private final Supplier<NameSettings> settings;
    private final Executors executors;
    private final Part<IpnsRouting> routing;
    private final Job forCluster;
    private final Job forKubo;

    /** The last attempt to send a name's record. While it runs, it has the failure of the attempt before it. */
    private static final class Send {
        final IpnsRecord record;
        final long nanos;
        volatile boolean running = true;
        volatile int failures;
        volatile @Nullable ClusterException failure;

        Send(IpnsRecord record, long nanos, @Nullable Send last) {
            this.record = record;
            this.nanos = nanos;
            failures = last == null || record.isBetterThan(last.record) ? 0 : last.failures;
            failure = last == null ? null : last.failure;
        }
    }

    SendingJobs(NameStore store, Supplier<NameSettings> settings, Parts parts, Executors executors) {
        this.store = store;
        this.settings = settings;
        this.executors = executors;
        routing = parts.of(IpnsRouting.class);
        Part<NodeBlocks> embeddedNode = parts.of(NodeBlocks.class);
        Map<PeerId, Send> sentForCluster = new HashMap<>();
        Map<PeerId, Send> sentForKubo = new HashMap<>();
        // Asking for the routing activates it, which a peer without names does not need.
        forCluster = Job.define("names.sending", JobScope.ONE_PEER, parts, executors)
                .offeredWhile(() -> store.all().isEmpty() || routing.now() != null)
                .onAssignment(this::wake)
                .build(run -> send(run, sentForCluster, () -> true));
        forKubo = Job.define("names.kubo", JobScope.EVERY_PEER, parts, executors)
                .build(run -> send(run, sentForKubo, () -> !forCluster.isAssigned() && embeddedNode.now() == null));
        routing.listen(this::wake);
        embeddedNode.listen(this::wake);
    }

    void wake() {
        forCluster.wake();
        forKubo.wake();
    }

    /** Starts the sends that are due. It does not wait for them, so that a slow one does not delay a new version. */
    private Next send(JobRun run, Map<PeerId, Send> sends, BooleanSupplier isWanted) {
        Map<PeerId, IpnsRecord> records = new TreeMap<>();
        store.all().forEach(history -> records.putAll(history.records()));
        records.values().removeIf(record -> record.isExpired(executors.clock().instant()));
        IpnsRouting network = records.isEmpty() || !isWanted.getAsBoolean() ? null : routing.now();
        if (network == null) {
            sends.clear();
            run.progress("");
            return Next.IDLE;
        }
        sends.keySet().retainAll(records.keySet());
        long running = sends.values().stream().filter(send -> send.running).count();
        Next next = Next.IDLE;
        for (IpnsRecord record : records.values()) {
            Send last = sends.get(record.name());
            if (last != null && !record.isBetterThan(last.record)) {
                if (last.running) {
                    continue;
                }
                Duration wait = untilRepeat(last);
                if (wait.compareTo(Duration.ZERO) > 0) {
                    next = next.orSooner(Next.after(wait));
                    continue;
                }
            }
            if (running++ < MAX_SENDS) {
                sends.put(record.name(), start(network, new Send(record, executors.nanoTime(), last)));
            }
        }
        List<ClusterException> failures = sends.values().stream()
                .flatMap(send -> Stream.ofNullable(send.failure))
                .toList();
        failures.stream()
                .filter(failure -> !(failure instanceof RoutingDisabledException))
                .findFirst()
                .ifPresent(run::partlyFailed);
        run.progress(ReportTexts.count(records.size(), "record")
                + (failures.isEmpty() ? "" : ", " + failures.size() + " not sent"));
        return next;
    }

    private Duration untilRepeat(Send last) {
        Duration interval = settings.get().republishInterval();
        return (last.failures == 0 ? interval : Collections.min(List.of(interval, BACKOFF.after(last.failures))))
                .minusNanos(executors.nanoTime() - last.nanos);
    }

    private Send start(IpnsRouting network, Send send) {
        int earlierFailures = send.failures;
        put(network, send.record).whenComplete((sent, failure) -> {
            send.failure = failure == null ? null : ClusterException.of(failure);
            send.failures = failure == null ? 0 : earlierFailures + 1;
            send.running = false;
            wake();
        });
        return send;
    }

    /** An offline node stores the record all the same, and the send is repeated in case it comes online. */
    private static CompletionStage<Void> put(IpnsRouting network, IpnsRecord record) {
        return network.put(record, false).exceptionallyCompose(failure -> {
            ClusterException cause = ClusterException.of(failure);
            if (cause.code() == ErrorCode.BAD_REQUEST) {
                LOG.warn(
                        "the record of {} was refused: {}; does another node publish with its key?",
                        IpnsNames.path(record.name()),
                        cause.getMessage());
                return CompletableFuture.completedFuture(null);
            }
            return network.put(record, true).thenCompose(stored -> CompletableFuture.failedFuture(cause));
        });
    }
}
