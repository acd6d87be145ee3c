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
package org.pinion.libp2p.kad;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Which peers a search asks, and when it ends: it goes to the nearest peers it heard of, some at once, until the nearest
 * few that are reachable have all answered. An overdue peer is passed over like a failed one, but its late response still
 * counts. No clock, no I/O; one thread.
 *
 * @spec https://github.com/libp2p/specs/blob/master/kad-dht/README.md
 */
final class Lookup {
    /** Peers that are remembered; beyond it the farthest that were not asked are forgotten. */
    static final int MAX_PEERS = 1024;

    /** A lookup ends without its overdue peers if this many of the closest peers responded for each of them. */
    private static final int RESPONSES_PER_OVERDUE = 3;

    /**
     * How a search goes.
     *
     * @param width peers of the result
     * @param concurrency peers that are asked at once
     * @param resiliency nearest peers that must have answered
     */
    record Shape(int width, int concurrency, int resiliency) {}

    private enum State {
        HEARD,
        WAITING,
        OVERDUE,
        ANSWERED,
        FAILED
    }

    private final Shape shape;
    private final Map<PeerId, State> states = new HashMap<>();
    private final TreeSet<Candidate> order;
    private int waiting;

    private record Candidate(KadId point, PeerId peer) {}

    Lookup(KadId target, Shape shape) {
        this.shape = shape;
        order = new TreeSet<>(Comparator.comparing(Candidate::point, target::compareDistance));
    }

    /** Somebody named these peers. */
    void heard(Collection<PeerId> peers) {
        for (PeerId peer : peers) {
            if (states.putIfAbsent(peer, State.HEARD) == null) {
                order.add(new Candidate(KadId.of(peer), peer));
            }
        }
        forgetFarthest();
    }

    private void forgetFarthest() {
        if (states.size() <= MAX_PEERS) {
            return;
        }
        List<Candidate> surplus = new ArrayList<>();
        int excess = states.size() - MAX_PEERS;
        for (Candidate each : order.descendingSet()) {
            if (surplus.size() == excess) {
                break;
            }
            if (states.get(each.peer) == State.HEARD) {
                surplus.add(each);
            }
        }
        for (Candidate each : surplus) {
            order.remove(each);
            states.remove(each.peer);
        }
    }

    /** The peers to ask now; empty when enough are being asked, or the nearest few have answered. */
    List<PeerId> next() {
        return done() ? List.of() : take(shape.concurrency - waiting);
    }

    /** The closest peers that have not been asked; once the lookup is {@link #done}, they are asked all at once. */
    List<PeerId> followUp() {
        return take(shape.width);
    }

    private List<PeerId> take(int count) {
        List<PeerId> taken = nearest(shape.width, Lookup::isPromising).stream()
                .filter(peer -> states.get(peer) == State.HEARD)
                .limit(Math.max(0, count))
                .toList();
        taken.forEach(peer -> states.put(peer, State.WAITING));
        waiting += taken.size();
        return taken;
    }

    private static boolean isPromising(State state) {
        return state != State.FAILED && state != State.OVERDUE;
    }

    void answered(PeerId peer) {
        settle(peer, State.ANSWERED);
    }

    void failed(PeerId peer) {
        settle(peer, State.FAILED);
    }

    /** The peer takes much longer than others, so another one is asked in its place. */
    void overdue(PeerId peer) {
        settle(peer, State.OVERDUE);
    }

    private void settle(PeerId peer, State state) {
        if (states.replace(peer, State.WAITING, state)) {
            waiting--;
        } else {
            states.replace(peer, State.OVERDUE, state);
        }
    }

    /** True while responses are outstanding that are not overdue. */
    boolean waits() {
        return waiting > 0;
    }

    /** True if the nearest few have answered, or nobody is left. */
    boolean done() {
        return haveAnswered(shape.resiliency);
    }

    /**
     * True if the closest peers have responded, except for a small minority of overdue ones. When many are overdue, our own
     * link is the likely cause, and the lookup waits for their responses or timeouts.
     */
    boolean finished() {
        List<PeerId> closest = nearest(shape.width, state -> state != State.FAILED);
        long overdue = closest.stream()
                .filter(peer -> states.get(peer) == State.OVERDUE)
                .count();
        return haveAnswered(shape.width) && overdue * RESPONSES_PER_OVERDUE <= closest.size() - overdue;
    }

    private boolean haveAnswered(int count) {
        return nearest(count, Lookup::isPromising).stream().allMatch(peer -> states.get(peer) == State.ANSWERED);
    }

    /** The nearest peers that answered, the nearest first. */
    List<PeerId> result() {
        return nearest(shape.width, state -> state == State.ANSWERED);
    }

    /** The nearest peers that were named, whether they are alive or not, the nearest first. */
    List<PeerId> named() {
        return nearest(shape.width, state -> true);
    }

    private List<PeerId> nearest(int count, Predicate<State> wanted) {
        List<PeerId> nearest = new ArrayList<>(count);
        for (Candidate each : order) {
            if (nearest.size() == count) {
                break;
            }
            if (wanted.test(states.getOrDefault(each.peer, State.FAILED))) {
                nearest.add(each.peer);
            }
        }
        return nearest;
    }
}
