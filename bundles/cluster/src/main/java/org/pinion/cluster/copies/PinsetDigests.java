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
package org.pinion.cluster.copies;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.status.PinsByHolder;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * Finds out whether other peers know of the pins that this peer expects them to hold. Only then do their unfinished pins say what they
 * lack. Thread-safe; blocks.
 */
public final class PinsetDigests {
    private static final Query<Query.Empty, Holdings> QUERY =
            new Query<>("copies.digest", Query.Empty.class, Holdings.class, Duration.ofSeconds(10));

    /** Up to this size, listing a peer's pins costs so little that no difference is tolerated. */
    private static final long SMALL = 2_000;

    /** For this long a change may explain a difference. */
    private static final Duration RECENT = Duration.ofMinutes(2);

    /** A peer that has taken no change although this one did so long ago is not merely late. */
    private static final Duration OVERDUE = Duration.ofMinutes(1);

    private final LocalPeer local;
    private final Queries queries;
    private final Part<PinGroups> groups;
    private final Part<PinChanges> changes;

    /** The recent ends of the change log, oldest first; guarded by {@code this}. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    /** What has to be read from a peer. */
    enum Report {
        UNFINISHED_PINS,
        ALL_PINS
    }

    /**
     * The pins that a peer's own pin set allocates to it.
     *
     * @param pins how many there are
     * @param digest the sum of the digests of their groups
     * @param changes how many changes its pin set has had recently
     * @param partial whether it holds only a share of them
     */
    record Holdings(long pins, long digest, long changes, boolean partial) {}

    private record Sample(long nanos, PinChanges.Position end) {}

    private static final class Sum {
        long pins;
        long digest;
    }

    public PinsetDigests(LocalPeer local) {
        this.local = local;
        queries = new Queries(local.parts());
        groups = local.part(PinGroups.class);
        changes = local.part(PinChanges.class);
    }

    /** Starts to answer other peers. */
    public void register() {
        queries.answer(QUERY, (caller, request) -> {
            Sum own = Objects.requireNonNull(expected(List.of(local.id())).get(local.id()));
            return new Holdings(own.pins, own.digest, recentChanges(), isPartial());
        });
    }

    /** Notes how far the pin set has changed. To be called every few seconds. */
    public void sample() {
        PinChanges log = changes.now();
        // Without a datastore the log would block.
        if (log != null && local.part(Datastore.class).now() != null) {
            remember(new Sample(local.executors().nanoTime(), log.end()));
        }
    }

    private synchronized void remember(Sample now) {
        samples.removeIf(old -> now.nanos - old.nanos > RECENT.toNanos() || old.end.epoch() != now.end.epoch());
        samples.add(now);
    }

    private long recentChanges() {
        PinChanges log = changes.now();
        return log == null ? 0 : changesUntil(log.end());
    }

    private synchronized long changesUntil(PinChanges.Position end) {
        return samples.isEmpty()
                ? 0
                : Math.max(0, end.sequence() - samples.element().end.sequence());
    }

    private synchronized boolean hasOverdueChanges() {
        long now = local.executors().nanoTime();
        return samples.stream().anyMatch(old -> now - old.nanos >= OVERDUE.toNanos() && changesUntil(old.end) > 0);
    }

    private boolean isPartial() {
        return !local.part(ClusterConfig.class).get().share().isAll();
    }

    /** Asks the peers at once. Peers of IPFS Cluster have no digest, and list all their pins. */
    Map<PeerId, Report> compare(Collection<PeerId> peers) {
        Map<PeerId, Report> reports = new LinkedHashMap<>();
        peers.forEach(peer -> reports.put(peer, Report.ALL_PINS));
        if (!new PinsByHolder(local).isIndexed()) {
            return reports;
        }
        if (!isPartial()) {
            reports.replace(local.id(), Report.UNFINISHED_PINS);
        }
        List<PeerId> others = peers.stream()
                .filter(peer -> !peer.equals(local.id()) && mayRunPinion(peer))
                .toList();
        Map<PeerId, Sum> expected = expected(others);
        for (PeerOutcome<Holdings> outcome : queries.askAll(others, QUERY, Query.EMPTY)) {
            Sum ours = Objects.requireNonNull(expected.get(outcome.peer()));
            // One lost response is no reason to list a large pin set. A peer that is really unreachable fails the next
            // call too.
            if (outcome.response().map(theirs -> agree(ours, theirs)).orElse(outcome.isUnknown() && isLarge())) {
                reports.put(outcome.peer(), Report.UNFINISHED_PINS);
            }
        }
        return reports;
    }

    /** The digests of a busy cluster never match, so a difference counts only if the changes in transit cannot explain it. */
    private boolean agree(Sum ours, Holdings theirs) {
        if (theirs.partial) {
            return false;
        }
        if (ours.pins == theirs.pins && ours.digest == theirs.digest) {
            return true;
        }
        return isLarge()
                && (theirs.changes > 0 || !hasOverdueChanges())
                && Math.max(1, Math.abs(ours.pins - theirs.pins)) <= Math.max(recentChanges(), theirs.changes);
    }

    private boolean isLarge() {
        return local.part(PinState.class).get().size() > SMALL;
    }

    private boolean mayRunPinion(PeerId peer) {
        String agent = local.host()
                .get()
                .peerstore()
                .info(peer)
                .map(info -> info.agentVersion())
                .orElse("");
        return agent.isEmpty() || agent.startsWith("pinion/");
    }

    private Map<PeerId, Sum> expected(List<PeerId> peers) {
        Map<PeerId, Sum> sums = new HashMap<>();
        peers.forEach(peer -> sums.put(peer, new Sum()));
        groups.get().groups(null).forEach(group -> {
            for (PeerId holder :
                    group.key().isEverywhere() ? peers : group.key().holders()) {
                Sum sum = sums.get(holder);
                if (sum != null) {
                    sum.pins += group.pins();
                    sum.digest += group.digest();
                }
            }
        });
        return sums;
    }
}
