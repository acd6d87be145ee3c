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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.RepoStat;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.informer.Informer;
import org.pinion.spi.informer.internal.InformerTrigger;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes this peer's {@link SpaceReport}, and reports how close the peer is to its high-water mark. Any thread. */
final class SpaceInformer implements Informer, ProblemSource, FigureSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.sizes");

    /** A peer is near its mark within a twentieth of its capacity. */
    private static final int NEAR_DIVISOR = 20;

    /** Garbage collection starts at about the same level, and gets this long to free space. */
    private static final Duration NEAR_GRACE = Duration.ofMinutes(5);

    /** A hundredth of the capacity in new pins is reported without waiting for the next regular report. */
    private static final int EARLY_DIVISOR = 100;

    private static final Duration DEFAULT_TTL = Duration.ofSeconds(30);

    private static final String ADVICE =
            "; unpin content and collect garbage, add storage, or add a peer and run \"ipfs-cluster-ctl rebalance start\"";

    private final Supplier<SizesSettings> settings;
    private final LongSupplier incoming;
    private final Part<IpfsRepo> repo;
    private final Part<Informer> disk;
    private final Part<InformerTrigger> trigger;
    private final Part<EventLog> events;
    private final Part<ReclaimableContent> trash;
    private final Workers worker;
    private final LastingProblem reached;
    private final LastingProblem near;
    private final AtomicLong unreported = new AtomicLong();

    private volatile @Nullable PeerSpace latest;
    private volatile List<Problem> problems = List.of();
    private boolean wasReached;

    /**
     * Creates an informer.
     *
     * @param incoming is called for each report, on a thread that may block
     */
    SpaceInformer(Executors executors, Supplier<SizesSettings> settings, Parts parts, LongSupplier incoming) {
        this.settings = settings;
        this.incoming = incoming;
        repo = parts.of(IpfsRepo.class);
        disk = parts.of(Informer.class, "(service.pid=org.pinion.informer.disk)");
        trigger = parts.of(InformerTrigger.class);
        events = parts.of(EventLog.class);
        trash = parts.of(ReclaimableContent.class);
        worker = executors.workers("maintenance.sizes.space", 1, 4);
        reached = new LastingProblem("high-water-reached", Duration.ZERO, executors);
        near = new LastingProblem("high-water-near", NEAR_GRACE, executors);
    }

    @Override
    public String name() {
        return SpaceReport.METRIC;
    }

    @Override
    public Duration ttl() {
        // Both metrics describe the same repository, so one setting says how fresh they are.
        Informer freeSpace = disk.now();
        return freeSpace == null ? DEFAULT_TTL : freeSpace.ttl();
    }

    @Override
    public CompletionStage<List<Reading>> measure() {
        unreported.set(0);
        // In this order a block that arrives in between is counted twice, instead of not at all.
        return worker.<Long>call("too many measurements of the space at once", incoming::getAsLong)
                .thenCompose(missing -> repo.call(IpfsRepo::stat).thenApply(stat -> report(stat, missing)))
                .exceptionally(failure -> {
                    LOG.debug("the space of this peer could not be measured", failure);
                    return List.of(Reading.failed(SpaceReport.METRIC));
                });
    }

    /** Notes that a pin of that size is arriving or has arrived. */
    void pinChanged(long bytes) {
        PeerSpace space = latest;
        if (space != null && unreported.accumulateAndGet(bytes, Bytes::sum) > space.capacity() / EARLY_DIVISOR) {
            unreported.set(0);
            reportSoon();
        }
    }

    boolean isAtHighWater() {
        PeerSpace space = latest;
        return space != null && space.isAtHighWater();
    }

    void reportSoon() {
        InformerTrigger informers = trigger.now();
        if (informers != null) {
            informers.measureSoon();
        }
    }

    private synchronized List<Reading> report(RepoStat stat, long missing) {
        int percent = settings.get().highWaterPercent();
        SpaceReport report = new SpaceReport(stat.storageMaxBytes(), stat.repoBytes(), missing, percent);
        PeerSpace space = report.space(0);
        latest = space;
        boolean isReached = percent > 0 && space.available() == 0;
        boolean isNear = percent > 0 && !isReached && space.available() <= space.capacity() / NEAR_DIVISOR;
        String fill = "the IPFS node uses " + space.used() + " and expects " + space.reserved() + " of its "
                + space.capacity() + " bytes";
        String mark = "the high-water mark of " + percent + "% (maintenance.sizes.high_water_percent)";
        String atMark = fill + ", which reaches " + mark + ", so this peer gets no new copies";
        String advice = ReclaimableContent.withAdvice(ADVICE, trash.now());
        List<Problem> found = new ArrayList<>(reached.look(isReached ? atMark + advice : null));
        found.addAll(near.look(isNear ? fill + ", which is close to " + mark + advice : null));
        problems = List.copyOf(found);
        EventLog log = isReached == wasReached ? null : events.now();
        if (log != null) {
            log.publish(
                    isReached
                            ? new Event("space.high_water_reached", Map.of("message", atMark))
                            : new Event(
                                    "space.high_water_cleared",
                                    Map.of("message", fill + "; it gets new copies again")));
        }
        wasReached = isReached;
        return List.of(new Reading(SpaceReport.METRIC, report.format(), space.available(), false, true));
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    @Override
    public List<Figure> figures() {
        PeerSpace space = latest;
        if (space == null) {
            return List.of();
        }
        return List.of(
                Figure.gauge("pinion_space_capacity_bytes", "Bytes that the IPFS node can hold", space.capacity()),
                Figure.gauge("pinion_space_used_bytes", "Bytes that the IPFS node holds", space.used()),
                Figure.gauge(
                        "pinion_space_reserved_bytes", "Bytes of queued pins that have not arrived", space.reserved()),
                Figure.gauge(
                        "pinion_space_high_water_bytes",
                        "Bytes beyond which this peer gets no new copies",
                        space.highWater()));
    }

    @Override
    public void close() {
        worker.close();
    }
}
