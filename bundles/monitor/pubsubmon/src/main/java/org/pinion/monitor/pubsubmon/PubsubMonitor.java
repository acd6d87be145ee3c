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
package org.pinion.monitor.pubsubmon;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.MessageValidator;
import org.pinion.libp2p.api.Offenders;
import org.pinion.libp2p.api.PubSub;
import org.pinion.libp2p.api.PubSubMessage;
import org.pinion.libp2p.api.Topic;
import org.pinion.libp2p.api.TopicListener;
import org.pinion.spi.Alert;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.informer.internal.InformerTrigger;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.monitor.internal.PeerClocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this peer's metrics to the topic {@value #TOPIC}, keeps what the others send, and tells the listeners when a
 * peer's metric expired. Metrics whose peer is not the author of the message are dropped.
 */
@Component(
        name = "org.pinion.monitor.pubsubmon",
        immediate = true,
        service = {Monitor.class, PeerClocks.class},
        configurationPid = "org.pinion.monitor.pubsubmon",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class PubsubMonitor implements Monitor, PeerClocks {
    static final String TOPIC = "monitor.metrics";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.monitor.pubsubmon");
    private static final MetricStore.Bounds BOUNDS = new MetricStore.Bounds(1024, 64, 10_000, 32 << 20);
    private static final int MAX_QUEUED = 16;
    private static final Duration STOOD_STILL = Duration.ofSeconds(2);

    /** Among more subscribers, a round from each for every newcomer would be costly, so newcomers share a delayed round. */
    private static final int MAX_PEERS_FOR_IMMEDIATE_ROUND = 8;

    private static final Duration ROUND_DELAY_PER_PEER = Duration.ofMillis(100);

    private final AtomicBoolean roundIsPending = new AtomicBoolean();

    private final Executors executors;
    private final SteadyClock clock;
    private final SenderClocks senders = new SenderClocks();
    private final Lane lane;
    private final MetricStore store = new MetricStore(BOUNDS);
    private final Offenders offenders = new Offenders();
    private volatile Duration checkInterval;
    private @Nullable Cancellable nextCheck;
    private volatile long nextCheckNanos;
    private final Parts parts;
    private final Part<PubSub> pubsub;
    private final Part<InformerTrigger> informers;
    /** Takes metrics over a change of monitors. */
    private final Part<Datastore> datastore;

    private @Nullable PubSub joined;
    private @Nullable Topic topic;

    /** Who wants to hear of expired metrics. */
    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    volatile List<AlertListener> listeners = List.of();

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE)
    volatile List<MetricListener> metricListeners = List.of();

    /** Takes its section of service.json and starts to look for expired metrics. */
    @Activate
    public PubsubMonitor(BundleContext context, Map<String, Object> properties, @Reference Executors executors) {
        checkInterval = SectionValues.of(properties).duration("check_interval");
        this.executors = executors;
        clock = new SteadyClock(executors);
        lane = executors.lane("monitor.pubsubmon", MAX_QUEUED);
        parts = new Parts(context);
        pubsub = parts.of(PubSub.class, "(pinion.host=cluster)");
        datastore = parts.of(Datastore.class);
        informers = parts.of(InformerTrigger.class);
        pubsub.listen(this::look);
        datastore.listen(this::load);
        look();
        load();
        planCheck();
    }

    /** Takes changed settings without a restart. */
    @Modified
    void modified(Map<String, Object> properties) {
        checkInterval = SectionValues.of(properties).duration("check_interval");
        planCheck();
    }

    /** Stops; valid metrics are kept for a successor. */
    @Deactivate
    void close() {
        lane.close();
        Datastore target = datastore.now();
        if (target != null) {
            try {
                SavedMetrics.save(target, store.usable(now()));
            } catch (ClusterException e) {
                LOG.debug("metrics could not be kept for a successor: {}", e.getMessage());
            }
        }
        parts.close();
        look();
    }

    private void look() {
        try {
            topic();
        } catch (RuntimeException e) {
            LOG.warn("metrics are neither sent nor received: {}", e.getMessage());
        }
    }

    /** Takes part in the topic as long as the cluster host has publish-subscribe; null while it has none. */
    private synchronized @Nullable Topic topic() {
        PubSub now = pubsub.now();
        if (!Objects.equals(now, joined)) {
            Topic old = topic;
            joined = null;
            topic = null;
            if (old != null) {
                old.close();
            }
            if (now != null) {
                Topic opened = now.join(TOPIC, MessageValidator.ACCEPT_ALL);
                opened.subscribe(this::received);
                opened.listen(new TopicListener() {
                    @Override
                    public void peerJoined(PeerId peer) {
                        publishForNewSubscriber(opened);
                    }
                });
                topic = opened;
                joined = now;
            }
        }
        return topic;
    }

    /** A new subscriber has missed this peer's metrics, and cannot allocate to it without them. */
    private void publishForNewSubscriber(Topic metrics) {
        int peers = metrics.peers().size();
        if (peers <= MAX_PEERS_FOR_IMMEDIATE_ROUND) {
            publishRound();
        } else if (roundIsPending.compareAndSet(false, true)) {
            lane.schedule(ROUND_DELAY_PER_PEER.multipliedBy(peers), this::publishRound);
        }
    }

    private void publishRound() {
        roundIsPending.set(false);
        InformerTrigger trigger = informers.now();
        if (trigger != null) {
            trigger.measureSoon();
        }
    }

    /** What a predecessor kept is taken over. */
    private void load() {
        Datastore there = datastore.now();
        if (there == null) {
            return;
        }
        try {
            for (Metric metric : SavedMetrics.load(there, now())) {
                if (store.latest(metric.name(), metric.peer()).isEmpty()) {
                    store.add(metric);
                }
            }
        } catch (ClusterException e) {
            LOG.warn("saved metrics cannot be read, peers are known again with their next ones: {}", e.getMessage());
        }
    }

    @Override
    public CompletionStage<Void> publish(Metric metric) {
        Instant now = now();
        if (metric.isDiscardable(now)) {
            LOG.warn("metric {} is not valid or expired and is not sent", metric.name());
            return CompletableFuture.completedFuture(null);
        }
        if (metric.name().equals("ping")) {
            synchronized (senders) {
                senders.pingsLive(metric.expireUnixNanos() - Metric.unixNanos(now));
            }
        }
        return pubsub.call(there -> {
            Topic current = topic();
            if (current == null) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "cannot publish metric " + metric.name() + ": PubSub has just gone");
            }
            // where receivers put the time of receipt: from it they know how long the metric lives, whatever their
            // clocks say
            return current.publish(MetricCodec.encode(metric.receivedAt(now())));
        });
    }

    @Override
    public void log(Metric metric) {
        if (!store.add(metric.receivedAt(now()))) {
            report(
                    metric.peer(),
                    "metric " + metric.name() + " is one of more than " + BOUNDS.namesOfAPeer() + " of this peer, or "
                            + BOUNDS.names() + " of all");
            return;
        }
        for (MetricListener listener : metricListeners) {
            try {
                listener.received(metric);
            } catch (RuntimeException e) {
                LOG.error("a listener failed on metric {} of {}", metric.name(), metric.peer(), e);
            }
        }
    }

    @Override
    public List<Metric> latest(String name) {
        return store.latest(name, now());
    }

    @Override
    public Optional<Metric> latest(String name, PeerId peer) {
        return store.latest(name, peer);
    }

    @Override
    public List<String> names() {
        return store.names();
    }

    private void received(PubSubMessage message) {
        Metric metric;
        try {
            metric = MetricCodec.decode(message.data());
        } catch (IllegalArgumentException e) {
            report(message.author(), String.valueOf(e.getMessage()));
            return;
        }
        if (!metric.peer().equals(message.author())) {
            report(message.author(), "it sent metric " + metric.name() + " in the name of " + metric.peer());
            return;
        }
        Instant now = now();
        Metric local;
        synchronized (senders) {
            local = senders.local(metric, Metric.unixNanos(now));
        }
        log(local);
    }

    @Override
    public Map<PeerId, Duration> apart() {
        synchronized (senders) {
            return senders.apart();
        }
    }

    @Override
    public Optional<Duration> offset(PeerId peer) {
        now(); // discards the measurements if the clock was set
        synchronized (senders) {
            return senders.offset(peer);
        }
    }

    /** The time, after everything was moved if this machine's clock was set: nobody died by that. */
    private Instant now() {
        synchronized (clock) {
            long jump = clock.jump();
            if (jump != 0) {
                LOG.warn(
                        "the clock of this machine was set {} by {}",
                        jump > 0 ? "forward" : "back",
                        GoDuration.format(Duration.ofNanos(Math.abs(jump)).truncatedTo(ChronoUnit.SECONDS)));
                store.shift(jump);
                synchronized (senders) {
                    senders.forget();
                }
            }
            return clock.now();
        }
    }

    private void report(PeerId author, String what) {
        if (offenders.isNew(author)) {
            LOG.warn("a metric of {} is dropped, further ones are not logged: {}", author, what);
        } else {
            LOG.debug("a metric of {} is dropped: {}", author, what);
        }
    }

    private synchronized void planCheck() {
        Cancellable planned = nextCheck;
        if (planned != null) {
            planned.cancel();
        }
        nextCheckNanos = executors.nanoTime() + checkInterval.toNanos();
        nextCheck = lane.schedule(checkInterval, this::check);
    }

    private void check() {
        long late = executors.nanoTime() - nextCheckNanos;
        if (late > STOOD_STILL.toNanos()) {
            // while this process did nothing it heard nobody either
            store.shift(late);
        }
        planCheck();
        Instant now = now();
        store.forget(now);
        for (Metric metric : store.expired(now)) {
            LOG.debug("metric {} of {} expired", metric.name(), metric.peer());
            Alert alert = new Alert(metric, now);
            for (AlertListener listener : listeners) {
                try {
                    listener.alert(alert);
                } catch (RuntimeException e) {
                    LOG.error("a listener failed on the alert for {} of {}", metric.name(), metric.peer(), e);
                }
            }
        }
    }
}
