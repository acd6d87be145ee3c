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
package org.pinion.cluster.placement;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.placement.CopyState;

/**
 * The next step in changing the allocations of a pin. Peers of IPFS Cluster unpin as soon as they lose an allocation, so a
 * holder that is to go stays allocated as a <em>source</em> until the targets have enough complete copies.
 *
 * @param targets the allocations at the end of the move
 * @param sources former holders that stay allocated for now
 * @param states what the targets and the former holders reported
 */
record MovePlan(List<PeerId> targets, List<PeerId> sources, Map<PeerId, CopyState> states) {
    /** Holders that may have a complete copy, or all of its blocks before they have pinned it. */
    static final Set<CopyState> UNLESS_FAILED =
            Stream.of(CopyState.values()).filter(CopyState::mayHaveContent).collect(Collectors.toUnmodifiableSet());

    /** Holders that may have a complete copy. */
    static final Set<CopyState> IF_POSSIBLY_COMPLETE = Set.of(CopyState.COMPLETE, CopyState.UNKNOWN);

    /**
     * Plans a step.
     *
     * @param required complete copies that the targets need before the other holders may go
     * @param worthKeeping the states in which a holder serves as a source
     */
    static MovePlan of(
            List<PeerId> holders,
            List<PeerId> targets,
            int required,
            Map<PeerId, CopyState> states,
            Set<CopyState> worthKeeping) {
        MovePlan done = new MovePlan(targets, List.of(), states);
        if (done.targetsIn(CopyState.COMPLETE) >= required) {
            return done;
        }
        List<PeerId> sources = holders.stream()
                .filter(peer -> !targets.contains(peer) && worthKeeping.contains(done.state(peer)))
                .toList();
        return new MovePlan(targets, sources, states);
    }

    /**
     * Replaces targets that lack the content by holders that have it.
     *
     * @param requested targets that the user asked for, which stay
     * @param holders the eligible ones only
     */
    static List<PeerId> preferComplete(
            List<PeerId> targets, List<PeerId> requested, List<PeerId> holders, Map<PeerId, CopyState> states) {
        Iterator<PeerId> spare = holders.stream()
                .filter(peer -> !targets.contains(peer) && states.get(peer) == CopyState.COMPLETE)
                .iterator();
        List<PeerId> chosen = new ArrayList<>(targets);
        chosen.replaceAll(peer -> states.get(peer) != CopyState.COMPLETE && !requested.contains(peer) && spare.hasNext()
                ? spare.next()
                : peer);
        return List.copyOf(chosen);
    }

    /** The allocations to write now. Targets come first, because a later reduction keeps the first. */
    List<PeerId> allocations() {
        return Stream.concat(targets.stream(), sources.stream()).toList();
    }

    CopyState state(PeerId peer) {
        return states.getOrDefault(peer, CopyState.UNKNOWN);
    }

    /** How many targets are in a state. */
    long targetsIn(CopyState state) {
        return targets.stream().distinct().filter(peer -> state(peer) == state).count();
    }
}
