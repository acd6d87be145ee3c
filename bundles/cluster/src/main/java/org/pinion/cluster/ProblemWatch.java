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
package org.pinion.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.pinion.cluster.Episodes.Change;
import org.pinion.cluster.Episodes.Trouble;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.ClusterHealth;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;

/**
 * Makes known what is wrong: with this peer in the log, as an alert and in its pings; with others, who say it in theirs,
 * as an alert. Fields belong to the lane.
 */
final class ProblemWatch {
    static final Duration ROUND = Duration.ofSeconds(5);

    private static final int MAX_QUEUED = 16;
    private static final int MAX_FOREIGN = 10_000;

    private final PeerId self;
    private final Executors executors;
    private final ProblemSources problems;
    private final Part<Monitor> monitor;
    private final Room room;
    private final Part<Host> host;
    private final Part<ClusterConfig> config;
    private final Known known;
    private final Absent absent;
    private final Unmeasured unmeasured;
    private final Copies copies;
    private final Runnable pingNow;
    private final Lane lane;
    private final TrustCheck trust;
    private final DuplicateIdentities duplicates;
    private final List<ProblemSource> checks;
    private final Episodes episodes = new Episodes();
    private final Chronicle chronicle = new Chronicle();
    private Set<String> told = Set.of();

    /**
     * Looks at nothing yet.
     *
     * @param pingNow sends this peer's problems to the others
     */
    ProblemWatch(LocalPeer peer,  Runnable pingNow) {
        self = peer.id();
        executors = peer.executors();
        problems = peer.problems();
        monitor = peer.part(Monitor.class);
        room = new Room(peer);
        host = peer.host();
        config = peer.part(ClusterConfig.class);
        known = new Known(peer);
        absent = new Absent(peer);
        unmeasured = new Unmeasured(peer);
        copies = new Copies(peer);
        this.pingNow = pingNow;
        lane = executors.lane("cluster.problems", MAX_QUEUED);
        trust = new TrustCheck(peer, lane);
        duplicates = new DuplicateIdentities(peer, lane);
        checks = List.of(new ForeignMembers(peer), trust, duplicates);
    }

    void start() {
        checks.forEach(problems::setSource);
        lane.execute(this::round);
    }

    private void round() {
        lane.schedule(ROUND, this::round);
        trust.look();
        duplicates.look();
        SortedMap<String, Problem> own = problems.byCode();
        Map<Trouble, String> all = new LinkedHashMap<>();
        Map<Trouble, Instant> since = new HashMap<>();
        own.forEach((code, problem) -> {
            all.put(new Trouble(self, code), problem.text());
            since.put(new Trouble(self, code), problem.since());
        });
        Monitor monitor = this.monitor.now();
        if (monitor != null) {
            monitor.latest("ping").forEach(ping -> foreign(ping, all, since));
            seen(all, since);
        }
        copies.look(all.keySet());
        List<Change> changes = episodes.look(all, executors.nanoTime());
        chronicle.look(all, since, this::nameOf, changes, executors.clock().instant());
        changes.forEach(this::tell);
        if (!own.keySet().equals(told)) {
            pingNow.run();
        }
        told = Set.copyOf(own.keySet());
    }

    private String nameOf(PeerId peer) {
        ClusterConfig config = this.config.now();
        return peer.equals(self) && config != null
                ? config.settings().peername()
                : known.of(peer).peername();
    }

    /** What others do not say of themselves: because they are away, of another make, or do not know it. */
    private void seen(Map<Trouble, String> all, Map<Trouble, Instant> since) {
        room.full().forEach(peer -> all.putIfAbsent(new Trouble(peer, ProblemCodes.DISK_FULL), Room.TEXT));
        unmeasured.look().forEach((peer, text) -> {
            if (!all.containsKey(new Trouble(peer, ProblemCodes.IPFS_AWAY))) {
                all.put(new Trouble(peer, ProblemCodes.METRICS_MISSING), text);
            }
        });
        absent.now().forEach((peer, when) -> {
            all.put(new Trouble(peer, ProblemCodes.PEER_AWAY), absent.text());
            since.put(new Trouble(peer, ProblemCodes.PEER_AWAY), when);
        });
        if (host.now() instanceof RoutedHost routed) {
            routed.strangers().forEach((peer, text) -> all.put(new Trouble(peer, ProblemCodes.SECRET_DIFFERS), text));
        }
    }

    private void foreign(Metric ping, Map<Trouble, String> all, Map<Trouble, Instant> since) {
        PeerId peer = ping.peer();
        // most pings say nothing of the kind, so that they need not be read
        if (!peer.equals(self) && ping.value().contains(PingValue.PROBLEMS) && all.size() < MAX_FOREIGN) {
            PingValue said = PingValue.parse(ping.value());
            said.problems().forEach((code, text) -> all.put(new Trouble(peer, code), text));
            said.since().forEach((code, when) -> since.put(new Trouble(peer, code), when));
        }
    }

    private void tell(Change change) {
        Trouble trouble = change.trouble();
        boolean own = trouble.peer().equals(self);
        if (own) {
            switch (change.step()) {
                case BEGAN -> ClusterEvents.problemBegan(trouble.code(), change.text());
                case LASTS -> ClusterEvents.problemLasts(trouble.code(), change.lasted(), change.text());
                case OVER -> ClusterEvents.problemEnded(trouble.code(), change.lasted());
            }
        }
        // that pings stopped is an alert already
        if (change.step() == Episodes.Step.BEGAN && !trouble.code().equals(ProblemCodes.PEER_AWAY)) {
            if (!own) {
                ClusterEvents.problemOf(trouble.peer(), trouble.code(), change.text());
            }
            Instant now = executors.clock().instant();
            long nanos = Metric.unixNanos(now);
            Metric metric = new Metric(trouble.code(), trouble.peer(), change.text(), nanos, true, 0, false, nanos);
            problems.tell(new Alert(metric, now));
        }
    }

    /** What is known of all peers. */
    ClusterHealth chronicle() {
        return chronicle;
    }

    /** Who hears of pings that stopped. */
    Absent absent() {
        return absent;
    }

    /** Who counts the copies of pins. */
    Copies copies() {
        return copies;
    }

    void close() {
        lane.close();
        checks.forEach(problems::unsetSource);
        duplicates.close();
    }
}
