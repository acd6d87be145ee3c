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
package org.pinion.cluster.heartbeat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.monitor.internal.PeerClocks;
import org.pinion.spi.part.Part;

/** Reports clock skew between this peer and the live members. Any thread. */
public final class ClockSkew implements ProblemSource {
    private static final int MAX_NAMED = 5;

    private final PeerId self;
    private final Part<Monitor> monitor;
    private final Part<PeerClocks> clocks;
    private final LastingProblem problem;

    public ClockSkew(LocalPeer peer) {
        self = peer.id();
        monitor = peer.part(Monitor.class);
        clocks = peer.part(PeerClocks.class);
        problem = new LastingProblem(ProblemCodes.CLOCKS_APART, Duration.ZERO, peer.executors());
    }

    /** Describes a member's clock skew as a clause; empty if there is none. */
    String describe(PeerId member) {
        PeerClocks clocks = this.clocks.now();
        Duration ahead = clocks == null ? null : clocks.apart().get(member);
        return ahead == null ? "" : "its clock is " + text(ahead) + " that of " + self;
    }

    private static String text(Duration ahead) {
        return GoDuration.format(ahead.abs().truncatedTo(ChronoUnit.SECONDS))
                + (ahead.isNegative() ? " behind" : " ahead of");
    }

    private List<PeerId> otherMembers() {
        Monitor monitor = this.monitor.now();
        return monitor == null
                ? List.of()
                : monitor.latest("ping").stream()
                        .map(Metric::peer)
                        .filter(peer -> !peer.equals(self))
                        .toList();
    }

    private Map<PeerId, Duration> offsets(List<PeerId> others) {
        PeerClocks clocks = this.clocks.now();
        Map<PeerId, Duration> apart = clocks == null ? new TreeMap<>() : new TreeMap<>(clocks.apart());
        apart.keySet().retainAll(others);
        return apart;
    }

    /** How far the median clock of all members is ahead of this peer's. Of two medians the earlier one counts. */
    static Duration medianOffset(List<Duration> ofOthers) {
        List<Duration> all = new ArrayList<>(List.of(Duration.ZERO));
        all.addAll(ofOthers);
        all.sort(null);
        return all.get((all.size() - 1) / 2);
    }

    @Override
    public List<Problem> problems() {
        List<PeerId> others = otherMembers();
        Map<PeerId, Duration> apart = offsets(others);
        return problem.look(apart.isEmpty() ? null : text(others, apart));
    }

    private String text(List<PeerId> others, Map<PeerId, Duration> apart) {
        Duration middle = medianOffset(others.stream()
                .map(other -> apart.getOrDefault(other, Duration.ZERO))
                .toList());
        if (!middle.isZero() && 2 * apart.size() > others.size() + 1) {
            return "the clock of this peer is " + text(middle.negated()) + " most others'; synchronize it with NTP";
        }
        StringJoiner names = new StringJoiner(", ");
        apart.entrySet().stream()
                .limit(MAX_NAMED)
                .forEach(peer -> names.add(
                        "the clock of " + peer.getKey() + " is " + text(peer.getValue()) + " that of this peer"));
        String more = apart.size() > MAX_NAMED ? ", and " + (apart.size() - MAX_NAMED) + " more" : "";
        return names + more + "; synchronize the clocks with NTP";
    }
}
