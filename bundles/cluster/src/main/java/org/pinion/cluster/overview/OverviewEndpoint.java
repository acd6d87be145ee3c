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
package org.pinion.cluster.overview;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.copies.UnderReplicatedPinService;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.jobs.PeerJobs;
import org.pinion.json.model.overview.ClusterOverview;
import org.pinion.json.model.overview.ClusterOverview.OverviewMember;
import org.pinion.json.model.overview.ClusterOverview.OverviewPins;
import org.pinion.json.model.overview.ClusterOverview.OverviewProblem;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.privacy.PublicBuckets;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.FreeSpace;

/** The route and command {@code overview}. It asks no offline member, and responds within seconds if one hangs. Any thread. */
public final class OverviewEndpoint implements EndpointProvider, FreeSpace {
    private static final Duration COUNT_LIMIT = Duration.ofSeconds(5);
    private static final Set<String> SHOWN_JOBS = Set.of("running", "retrying", "failing", "paused");

    private final LocalPeer local;
    private final MemberList members;
    private final UnderReplicatedPinService copies;
    private final Function<List<PeerId>, List<PeerJobs>> jobs;

    /** {@code jobs} asks peers for their jobs. */
    public OverviewEndpoint(
            LocalPeer local,
            MemberList members,
            UnderReplicatedPinService copies,
            Function<List<PeerId>, List<PeerJobs>> jobs) {
        this.local = local;
        this.members = members;
        this.copies = copies;
        this.jobs = jobs;
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<OverviewEndpoint>> declarations() {
        return List.of(Endpoint.get(
                        "Overview",
                        "/overview",
                        "Shows members, usable space, pins short of copies, running jobs and problems")
                .permission(Permission.READ)
                .response(Documents.json(ClusterOverview.class))
                .command(EndpointCommand.of("overview")
                        .example("{}", "shows whether the cluster needs attention")
                        .shownAs("{message}"))
                .jsonOf((self, call) -> self.overview()));
    }

    private ClusterOverview overview() {
        PeerNames names = local.part(PeerNames.class).get();
        ClusterSettings settings = local.part(ClusterConfig.class).get().settings();
        List<PeerNames.Member> live = names.live();
        Set<PeerId> writers = writers(live);
        List<PeerJobs> busy = jobs.apply(List.copyOf(writers)).stream()
                .map(OverviewEndpoint::shown)
                .toList();
        // A member's last ping outlives it by up to two intervals.
        Set<PeerId> unreachable = busy.stream()
                .filter(peer -> peer.outcome().equals("unreachable"))
                .map(PeerJobs::peer)
                .collect(Collectors.toSet());
        List<OverviewMember> rows = members.snapshot().current().stream()
                .filter(peer -> writers.contains(peer)
                        || !names.isAlive(peer)
                        || (peer.equals(local.id()) && !settings.followerMode()))
                .map(peer -> member(peer, names, names.isAlive(peer) && !unreachable.contains(peer)))
                .sorted(Comparator.comparing(OverviewMember::peername))
                .toList();
        int followers = live.size() - writers.size();
        Long usable = usableBytes(settings, writers);

        OverviewPins pins = countPins();
        List<OverviewProblem> problems = problems(rows, names);
        PublicBuckets buckets = local.part(PublicBuckets.class).now();
        Map<String, String> publicBuckets = buckets == null ? null : buckets.describeAll();
        String message = new OverviewText()
                .members(rows, followers)
                .space(usable, settings)
                .pins(pins)
                .publicBuckets(publicBuckets == null ? Map.of() : publicBuckets)
                .jobs(busy)
                .problems(problems)
                .toString();
        return new ClusterOverview(rows, followers, usable, pins, busy, problems, message, publicBuckets);
    }

    /** Health waits before it reports a member, so that a restart raises no alert. This screen shows the present moment. */
    private List<OverviewProblem> problems(List<OverviewMember> rows, PeerNames names) {
        List<OverviewProblem> problems = local.part(ClusterHealth.class).get().problems().stream()
                .map(problem ->
                        new OverviewProblem(problem.peer(), names.name(problem.peer()), problem.code(), problem.text()))
                .collect(Collectors.toCollection(ArrayList::new));
        for (OverviewMember member : rows) {
            boolean isReported = problems.stream()
                    .anyMatch(problem -> problem.peer().equals(member.peer())
                            && problem.code().equals(ProblemCodes.PEER_AWAY));
            if (!member.online() && member.state().equals("active") && !isReported) {
                problems.add(new OverviewProblem(
                        member.peer(),
                        member.peername(),
                        ProblemCodes.PEER_AWAY,
                        "it does not respond; start it, or check the network"));
            }
        }
        return problems;
    }

    private OverviewMember member(PeerId peer, PeerNames names, boolean isOnline) {
        Optional<PeerSpace> space = space(peer);
        return new OverviewMember(
                peer,
                names.name(peer),
                state(peer),
                isOnline,
                names.offlineSince(peer).orElse(null),
                space.map(PeerSpace::used).orElse(null),
                space.map(PeerSpace::capacity).orElse(null));
    }

    private String state(PeerId peer) {
        ReplicaController controller = local.part(ReplicaController.class).now();
        if (members.snapshot().wasRemoved(peer)) {
            return "removed";
        }
        if (controller == null || !controller.isLeaving(peer)) {
            return "active";
        }
        return controller.isRetired(peer) ? "retired" : "draining";
    }

    private Optional<PeerSpace> space(PeerId peer) {
        PeerSpaces spaces = local.part(PeerSpaces.class).now();
        return spaces == null || !members.snapshot().of(peer).online() ? Optional.empty() : spaces.of(peer);
    }

    private static Set<PeerId> writers(List<PeerNames.Member> live) {
        return live.stream()
                .filter(PeerNames.Member::writes)
                .map(PeerNames.Member::peer)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public OptionalLong usableBytes() {
        Long usable = usableBytes(
                local.part(ClusterConfig.class).get().settings(),
                writers(local.part(PeerNames.class).get().live()));
        return usable == null ? OptionalLong.empty() : OptionalLong.of(usable);
    }

    private @Nullable Long usableBytes(ClusterSettings settings, Set<PeerId> writers) {
        Collection<PeerId> holders = settings.replicationMax() < 0
                ? writers
                : local.part(Placement.class).get().view().candidates();
        List<Long> available = holders.stream()
                .filter(peer -> state(peer).equals("active"))
                .flatMap(peer -> space(peer).stream())
                .map(PeerSpace::available)
                .toList();
        return available.isEmpty()
                ? null
                : UsableSpace.of(available, settings.replicationMin(), settings.replicationMax());
    }

    /** Work in steps is only "scheduled" between them, so a shared job that reports progress counts too. */
    private static PeerJobs shown(PeerJobs peer) {
        return new PeerJobs(
                peer.peer(),
                peer.peername(),
                peer.outcome(),
                peer.error(),
                peer.jobs().stream()
                        .filter(job -> SHOWN_JOBS.contains(job.state())
                                || (job.state().equals("scheduled")
                                        && job.scope().equals("one-peer")
                                        && !job.progress().isEmpty()))
                        .toList());
    }

    private OverviewPins countPins() {
        PinState state = local.part(PinState.class).get();

        AtomicLong underReplicated = new AtomicLong();
        AtomicLong belowMinimum = new AtomicLong();
        AtomicBoolean abandoned = new AtomicBoolean();
        String error = "";
        try {
            Waits.await(
                    local.workers().call("too many concurrent calls", () -> {
                        copies.count((each, pins) -> {
                            if (abandoned.get()) {
                                throw new ClusterException(ErrorCode.TIMEOUT, "the count of copies was abandoned");
                            }
                            underReplicated.addAndGet(each.isUnderReplicated() ? pins : 0);
                            belowMinimum.addAndGet(each.isBelowMinimum() ? pins : 0);
                        });
                        return true;
                    }),
                    COUNT_LIMIT,
                    "counting the copies");
        } catch (ClusterException e) {
            abandoned.set(true);
            error = String.valueOf(e.getMessage());
        }
        return new OverviewPins(state.size(), underReplicated.get(), belowMinimum.get(), error);
    }
}
