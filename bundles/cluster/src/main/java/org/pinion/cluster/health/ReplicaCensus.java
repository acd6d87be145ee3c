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
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.copies.Copies;
import org.pinion.cluster.copies.CopyCensus;
import org.pinion.cluster.copies.PinsetDigests;
import org.pinion.cluster.copies.ReportedCopy;
import org.pinion.cluster.status.PinsByHolder;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.toolkit.internal.OwnerLookup;
import org.pinion.toolkit.job.JobRun;

/**
 * One count of the pins that have too few or too many complete copies. Other peers are asked about a pin that goes everywhere only if it
 * is not here, so a cluster that has only such pins causes no traffic. Blocks; not thread-safe.
 */
final class ReplicaCensus {
    /**
     * The most peers that are asked about pins that are allocated everywhere; a collaborative cluster can have
     * thousands.
     */
    private static final int MAX_ASKED_FOR_EVERYWHERE = 16;

    private static final int MAX_REMEMBERED = 1000;

    private final LocalPeer local;
    private final Members members;
    private final Predicate<Pin> isNew;
    private final Set<Cid> earlier;

    /** Only refusals of trusted peers suspend the verdict; otherwise any untrusted peer could hide every lost pin. */
    private final boolean judgesEverywhere;

    private final Set<Cid> confirmed = new LinkedHashSet<>();
    private final Set<Cid> suspected = new LinkedHashSet<>();
    private long tooFew;
    private long tooMany;
    private boolean skipped;
    private Duration idleTime = Duration.ZERO;

    /**
     * The peers that can hold copies.
     *
     * @param live the live members of this cluster, in the order in which they are asked
     * @param unaskable those of them that this peer does not ask; their allocations count as copies
     * @param trusted whether this peer trusts one of them
     */
    record Members(Set<PeerId> live, Set<PeerId> unaskable, Predicate<PeerId> trusted) {}

    /**
     * What a count found.
     *
     * @param tooFew pins with fewer copies than their minimum; 0 until one of them is confirmed
     * @param tooMany pins with more complete copies than their maximum
     * @param example a pin with too few; null if there is none
     * @param lacking a bounded sample of the pins that lacked a copy, confirmed or not, for the next count
     * @param skippedNew whether some pins were too new to ask for
     */
    record Result(long tooFew, long tooMany, @Nullable Cid example, Set<Cid> lacking, boolean skippedNew) {}

    /**
     * Prepares a count.
     *
     * @param isNew whether a pin is so new that its holders may not have heard of it
     * @param earlier {@link Result#lacking} of the previous count
     */
    ReplicaCensus(LocalPeer local, Members members, Predicate<Pin> isNew, Set<Cid> earlier) {
        this.local = local;
        this.members = members;
        this.isNew = isNew;
        this.earlier = earlier;
        judgesEverywhere = members.unaskable.stream().noneMatch(members.trusted);
    }

    Result count(PinsetDigests digests, JobRun run) {
        Set<PeerId> holders =
                new PinsByHolder(local).holders(members.live, judgesEverywhere ? List.of(local.id()) : List.of());
        holders.removeAll(members.unaskable);
        try (CopyCensus census = new CopyCensus(local, digests, holders)) {
            census.forEach(copies -> {
                if (run.isStopping()) {
                    throw new ClusterException(ErrorCode.UNAVAILABLE, "the count of copies was stopped");
                }
                judge(copies);
            });
            idleTime = census.idleTime();
        }
        Cid example = confirmed.stream().findFirst().orElse(null);
        Set<Cid> lacking = new HashSet<>(confirmed);
        lacking.addAll(suspected);
        return new Result(example == null ? 0 : tooFew, tooMany, example, lacking, skipped);
    }

    /** After {@link #count}: as {@link CopyCensus#idleTime}. */
    Duration idleTime() {
        return idleTime;
    }

    private void judge(Copies copies) {
        PinGroups.Key group = copies.group();
        Pin pin = copies.pin();
        List<PeerId> live =
                group.holders().stream().filter(members.live::contains).toList();
        if (live.size() < group.replicationMin()) {
            lacks(copies, true);
        } else if (pin != null && isNew.test(pin)) {
            skipped = true;
        } else if (group.isEverywhere()) {
            if (judgesEverywhere && !hasMinimum(copies)) {
                lacks(copies, false);
            }
        } else if (group.replicationMin() > 0) {
            List<ReportedCopy> states =
                    live.stream().map(peer -> at(peer, copies)).toList();
            if (states.size() - Collections.frequency(states, ReportedCopy.MISSING) < group.replicationMin()) {
                lacks(copies, false);
            }
            tooMany +=
                    Collections.frequency(states, ReportedCopy.COMPLETE) > group.replicationMax() ? copies.pins() : 0;
        }
    }

    private boolean hasMinimum(Copies copies) {
        Pin pin = copies.pin();
        int minimum = pin == null || !OwnerMarks.isMarked(pin)
                ? 1
                : local.part(OwnerLookup.class).get().minimumCopies(pin);
        return members.live.stream()
                        .limit(Math.max(minimum, MAX_ASKED_FOR_EVERYWHERE))
                        .filter(peer -> {
                            ReportedCopy state = at(peer, copies);
                            return state == ReportedCopy.UNVERIFIED
                                    ? members.trusted.test(peer)
                                    : state != ReportedCopy.MISSING;
                        })
                        .limit(minimum)
                        .count()
                == minimum;
    }

    private ReportedCopy at(PeerId peer, Copies copies) {
        return members.unaskable.contains(peer)
                ? ReportedCopy.UNVERIFIED
                : copies.at().apply(peer);
    }

    /** A report can be missing because a peer lags or a call failed, so a shortage counts once it is seen twice. */
    private void lacks(Copies copies, boolean certain) {
        tooFew += copies.pins();
        if (confirmed.size() >= MAX_REMEMBERED) {
            return;
        }
        Pin single = copies.pin();
        for (Pin pin : single != null
                ? List.of(single)
                : local.part(PinGroups.class).get().pins(copies.group(), null).take(1)) {
            Set<Cid> sample = certain || earlier.contains(pin.cid()) ? confirmed : suspected;
            if (sample.size() < MAX_REMEMBERED) {
                sample.add(pin.cid());
            }
        }
    }
}
