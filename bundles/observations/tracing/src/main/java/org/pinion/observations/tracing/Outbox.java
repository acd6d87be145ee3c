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
package org.pinion.observations.tracing;

import io.opentelemetry.exporter.internal.FailedExportException.HttpExportException;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Operations on their way to the collector: sent in groups by one thread. What does not fit while it is busy, and what the
 * collector does not take, is dropped and counted. Any thread.
 */
final class Outbox implements OperationListener, FigureSource, AutoCloseable {
    static final int MOST_WAITING = 4096;
    static final Duration PAUSE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.observations.tracing");
    private static final int MOST_AT_ONCE = 512;
    private static final long LONGEST_SEND_SECONDS = 20;

    private final SpanExporter exporter;
    private final String target;
    private final double share;
    private final Resource resource;
    private final Executors executors;
    private final Lane lane;
    private final Job job;
    private final ArrayBlockingQueue<SpanData> waiting = new ArrayBlockingQueue<>(MOST_WAITING);
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    /** In the lane. */
    private boolean isAway;

    /**
     * Sends from now on.
     *
     * @param target the collector, for the log
     * @param share of new traces that are sent, from 0 to 1
     * @param resource what is said of this peer
     */
    Outbox(SpanExporter exporter, String target, double share, Resource resource, Parts parts, Executors executors) {
        this.exporter = exporter;
        this.target = target;
        this.share = share;
        this.resource = resource;
        this.executors = executors;
        lane = executors.lane("observations.tracing", 8);
        job = Job.define("tracing.export", JobScope.EVERY_PEER, parts, executors)
                .on(lane)
                .debounce(PAUSE)
                .build(this::export);
    }

    @Override
    public double tracedShare() {
        return Math.max(share, Double.MIN_VALUE); // at 0, too, traces that others began go on
    }

    @Override
    public void ended(Operation operation) {
        Span span = operation.span();
        if (span == null || !span.isSampled()) {
            return;
        }
        Instant now = executors.clock().instant();
        long nanos = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
        if (!waiting.offer(new EndedSpan(resource, operation, span, nanos))) {
            dropped.incrementAndGet();
        }
        job.wake();
    }

    private Next export(JobRun run) {
        while (!waiting.isEmpty() && !run.isStopping()) {
            send();
        }
        run.progress(sent + " sent, " + dropped + " dropped");
        if (isAway) {
            run.partlyFailed(
                    new ClusterException(ErrorCode.UNAVAILABLE, "the collector takes no traces; the log says why"));
        }
        return Next.IDLE;
    }

    private void send() {
        List<SpanData> group = new ArrayList<>(MOST_AT_ONCE);
        waiting.drainTo(group, MOST_AT_ONCE);
        CompletableResultCode result = exporter.export(group).join(LONGEST_SEND_SECONDS, TimeUnit.SECONDS);
        if (result.isSuccess()) {
            sent.addAndGet(group.size());
            if (isAway) {
                LOG.info("traces arrive at {} again; {} operations were dropped so far", target, dropped.get());
            }
            isAway = false;
            return;
        }
        dropped.addAndGet(group.size());
        if (!isAway) {
            LOG.warn("{} takes no traces, they are dropped until it does: {}", target, reason(result));
        }
        isAway = true;
    }

    private static String reason(CompletableResultCode result) {
        Throwable cause = result.getFailureThrowable();
        if (cause instanceof HttpExportException refused && refused.getResponse() != null) {
            return "it answers with status " + refused.getResponse().getStatusCode();
        }
        while (cause != null && cause.getCause() != null) {
            if (cause instanceof ConnectException) {
                return "nobody listens there"; // what the JDK says of it is that a channel is closed
            }
            cause = cause.getCause();
        }
        return cause == null ? "no answer within " + LONGEST_SEND_SECONDS + " s" : cause.toString();
    }

    @Override
    public List<Figure> figures() {
        return List.of(
                Figure.counter("pinion_traces_sent", "Spans that the trace collector accepted", sent.get()),
                Figure.counter(
                        "pinion_traces_dropped",
                        "Spans that were dropped before they reached the collector",
                        dropped.get()),
                Figure.gauge("pinion_traces_waiting", "Spans that are queued for the collector", waiting.size()));
    }

    /** What waits is sent if the collector takes it. */
    @Override
    public void close() {
        lane.execute(() -> {
            if (!isAway && !waiting.isEmpty()) {
                send();
            }
        });
        lane.close();
        exporter.shutdown().join(1, TimeUnit.SECONDS);
    }
}
