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
package org.pinion.cluster.health;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.pinion.cluster.common.ClusterLog;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.common.ProblemSources;
import org.pinion.cluster.health.ProblemDebouncer.Change;
import org.pinion.cluster.health.ProblemDebouncer.ProblemKey;
import org.pinion.cluster.heartbeat.ForeignPeers;
import org.pinion.cluster.heartbeat.FullPeers;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.cluster.host.RoutedHost;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/**
 * Runs the checks periodically and reports the problems that they find. This peer's problems go to the log, to alerts
 * and into its pings; those of other peers go to the log and to alerts. Fields belong to the lane.
 */
final class ProblemJob {
    static final Duration ROUND = Duration.ofSeconds(5);

    private static final int MAX_QUEUED = 16;
    private static final int MAX_FOREIGN = 10_000;

    private final PeerId self;
    private final Executors executors;
    private final ProblemSources problems;
    private final Part<Monitor> monitor;
    private final FullPeers fullPeers;
    private final Part<Host> host;
    private final Part<ClusterConfig> config;
    private final PeerDirectory directory;
    private final OfflinePeersCheck unreachable;
    private final MissingMetrics missingMetrics;
    private final ReplicaCountJob replicaCounts;
    private final Runnable pingNow;
    private final Lane lane;
    private final Job job;
    private final TrustCheck trust;
    private final DuplicateIdentities duplicates;
    private final SettingsCheck settings;
    private final List<ProblemSource> checks;
    private final ProblemDebouncer debouncer = new ProblemDebouncer();
    private final ProblemHistory history = new ProblemHistory();
    private Set<String> announced = Set.of();

    /**
     * Checks nothing until {@link #start}.
     *
     * @param pingNow sends this peer's problems to the others
     */
    ProblemJob(LocalPeer peer, Runnable pingNow) {
        self = peer.id();
        executors = peer.executors();
        problems = peer.problems();
        monitor = peer.part(Monitor.class);
        fullPeers = new FullPeers(peer);
        host = peer.host();
        config = peer.part(ClusterConfig.class);
        directory = new PeerDirectory(peer);
        unreachable = new OfflinePeersCheck(peer);
        missingMetrics = new MissingMetrics(peer);
        replicaCounts = new ReplicaCountJob(peer);
        this.pingNow = pingNow;
        lane = executors.lane("cluster.problems", MAX_QUEUED);
        trust = new TrustCheck(peer, lane);
        duplicates = new DuplicateIdentities(peer, lane);
        settings = new SettingsCheck(peer, lane, pingNow);
        checks = List.of(new ForeignPeers(peer), trust, duplicates, new AccessBypassCheck(peer));
        job = peer.job("health.problems", JobScope.EVERY_PEER)
                .on(lane)
                .backoff(new Backoff(ROUND, ROUND))
                .build(this::round);
    }

    void start() {
        checks.forEach(problems::setSource);
        job.wake();
    }

    private Next round(JobRun run) {
        trust.check();
        duplicates.check();
        SortedMap<String, Problem> own = problems.byCode();
        Map<ProblemKey, String> all = new LinkedHashMap<>();
        Map<ProblemKey, Instant> since = new HashMap<>();
        own.forEach((code, problem) -> {
            all.put(new ProblemKey(self, code), problem.text());
            since.put(new ProblemKey(self, code), problem.since());
        });
        Monitor monitor = this.monitor.now();
        if (monitor != null) {
            monitor.latest("ping").forEach(ping -> addAnnounced(ping, all, since));
            addObserved(all, since);
        }
        all.keySet().removeIf(key -> !key.peer().equals(self) && directory.wasRemoved(key.peer()));
        replicaCounts.countIfDue(all.keySet());
        List<Change> changes = debouncer.update(all, executors.nanoTime());
        history.update(all, since, this::nameOf, changes, executors.clock().instant());
        changes.forEach(this::report);
        if (!own.keySet().equals(announced)) {
            pingNow.run();
        }
        announced = Set.copyOf(own.keySet());
        run.progress(ReportTexts.count(all.size(), "problem"));
        return Next.after(ROUND);
    }

    private String nameOf(PeerId peer) {
        ClusterConfig config = this.config.now();
        return peer.equals(self) && config != null ? config.settings().peername() : directory.name(peer);
    }

    /**
     * Adds the problems that peers do not announce, because they are offline, run the reference, or cannot know of
     * them.
     */
    private void addObserved(Map<ProblemKey, String> all, Map<ProblemKey, Instant> since) {
        fullPeers.full().forEach(peer -> all.putIfAbsent(new ProblemKey(peer, ProblemCodes.DISK_FULL), FullPeers.TEXT));
        settings.check().forEach((peer, text) -> all.put(new ProblemKey(peer, ProblemCodes.SETTINGS_DIFFER), text));
        missingMetrics.check().forEach((peer, text) -> {
            if (!all.containsKey(new ProblemKey(peer, ProblemCodes.IPFS_AWAY))) {
                all.put(new ProblemKey(peer, ProblemCodes.METRICS_MISSING), text);
            }
        });
        unreachable.current().forEach((peer, when) -> {
            all.put(new ProblemKey(peer, ProblemCodes.PEER_AWAY), unreachable.text(when));
            since.put(new ProblemKey(peer, ProblemCodes.PEER_AWAY), when);
        });
        if (host.now() instanceof RoutedHost routed) {
            routed.mismatches()
                    .forEach((peer, mismatch) -> all.put(new ProblemKey(peer, mismatch.code()), mismatch.text()));
        }
    }

    private void addAnnounced(Metric ping, Map<ProblemKey, String> all, Map<ProblemKey, Instant> since) {
        PeerId peer = ping.peer();
        // Most pings announce no problems and need not be parsed.
        if (!peer.equals(self) && ping.value().contains(PingValue.PROBLEMS) && all.size() < MAX_FOREIGN) {
            PingValue said = PingValue.parse(ping.value());
            said.problems().forEach((code, text) -> all.put(new ProblemKey(peer, code), text));
            said.since().forEach((code, when) -> since.put(new ProblemKey(peer, code), when));
        }
    }

    private void report(Change change) {
        ProblemKey key = change.key();
        boolean own = key.peer().equals(self);
        if (own) {
            switch (change.step()) {
                case BEGAN -> ClusterLog.problemBegan(key.code(), change.text());
                case LASTS -> ClusterLog.problemLasts(key.code(), change.lasted(), change.text());
                case OVER -> ClusterLog.problemEnded(key.code(), change.lasted());
            }
        }
        // The monitor has already raised an alert for pings that stopped.
        if (change.step() == ProblemDebouncer.Step.BEGAN && !key.code().equals(ProblemCodes.PEER_AWAY)) {
            if (!own) {
                ClusterLog.problemOf(key.peer(), key.code(), change.text());
            }
            Instant now = executors.clock().instant();
            long nanos = Metric.unixNanos(now);
            Metric metric = new Metric(key.code(), key.peer(), change.text(), nanos, true, 0, false, nanos);
            problems.notifyListeners(new Alert(metric, now));
        }
    }

    /** The current and past problems of all peers. */
    ClusterHealth history() {
        return history;
    }

    /** The check that counts the copies of pins. */
    ReplicaCountJob replicaCounts() {
        return replicaCounts;
    }

    void close() {
        lane.close();
        checks.forEach(problems::unsetSource);
        duplicates.close();
    }
}
