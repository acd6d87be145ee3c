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
package org.pinion.libp2p.host.relay;

import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.host.counts.Counts;
import org.pinion.libp2p.host.swarm.Addresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps places at given relays: asks, renews in time, and asks again when a place is lost. Thread-safe.
 *
 * @spec https://github.com/libp2p/specs/blob/master/relay/circuit-v2.md
 */
public final class Reservations implements HostListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.host.relay");
    private static final Multiaddr CIRCUIT = Multiaddr.parse("/p2p-circuit");
    /** Relays that are used at once; more are left out. */
    private static final int MAX_RELAYS = 8;

    /** Of these, how many nobody named to us. */
    public static final int MAX_FOUND = 2;

    private static final int MAX_ADDRESSES = 8;
    private static final long RENEWAL_SLACK_SECONDS = 120;
    private static final long SHORTEST_PAUSE_SECONDS = 5;
    private static final long LONGEST_PAUSE_SECONDS = 300;

    private static final class Place {
        private final PeerId relay;
        private final List<Multiaddr> at;
        /** A relay that nobody named: one is as good as another. */
        private final boolean found;

        private List<Multiaddr> announced = List.of();
        /** Keeps the connection to the relay while it holds our reservation. */
        private Registration retention = () -> {};

        private int failures;
        /** Grows with every attempt: timers of earlier ones do nothing. */
        private int attempt;

        private boolean asking;

        Place(PeerId relay, List<Multiaddr> at, boolean found) {
            this.relay = relay;
            this.at = at;
            this.found = found;
        }
    }

    private final RelayClient client;
    private final ScheduledExecutorService timers;
    private final Clock clock;
    private final Counts counts;
    private final Function<PeerId, Registration> retain;
    private final Runnable onChange;
    private final Map<PeerId, Place> places = new LinkedHashMap<>();
    private volatile Consumer<PeerId> onLost = relay -> {};
    private boolean closed;

    /** With somebody who hears that {@link #addresses} has changed. */
    public Reservations(
            RelayClient client,
            ScheduledExecutorService timers,
            Clock clock,
            Counts counts,
            Function<PeerId, Registration> retain,
            Runnable onChange) {
        this.client = client;
        this.timers = timers;
        this.clock = clock;
        this.counts = counts;
        this.retain = retain;
        this.onChange = onChange;
    }

    /** True for addresses that {@link #start} takes: {@code /…/p2p/RELAY/p2p-circuit}. */
    public static boolean isPlace(Multiaddr listen) {
        return Addresses.relay(listen).isPresent();
    }

    /** Begins to ask for a place; at most eight relays are used, each once. */
    public void start(Multiaddr listen) {
        Multiaddr relay = Addresses.relay(listen).orElseThrow();
        PeerId id = relay.peerId().orElseThrow();
        Place place;
        synchronized (this) {
            if (places.size() >= MAX_RELAYS || places.containsKey(id)) {
                LOG.warn("not listening on {}: {} relays are used, each once", listen, places.size());
                return;
            }
            Multiaddr at = relay.withoutPeerId();
            place = new Place(id, at.isEmpty() ? List.of() : List.of(at), false);
            places.put(id, place);
        }
        ask(place);
    }

    /** Who hears of relays from {@link #tryAt} that have no place for us, or none any more. */
    void whenLost(Consumer<PeerId> listener) {
        onLost = listener;
    }

    /** True if {@link #tryAt} would ask one more. */
    public synchronized boolean wantsMore() {
        return !closed
                && places.size() < MAX_RELAYS
                && places.values().stream().filter(place -> place.found).count() < MAX_FOUND;
    }

    /** Asks a connected peer for a place, which is forgotten as soon as there is none. */
    void tryAt(PeerId relay) {
        Place place = new Place(relay, List.of(), true);
        synchronized (this) {
            if (!wantsMore() || places.containsKey(relay)) {
                return;
            }
            places.put(relay, place);
        }
        ask(place);
    }

    /** Forgets the places from {@link #tryAt}. */
    void leaveFound() {
        List<Place> found;
        synchronized (this) {
            found = places.values().stream().filter(place -> place.found).toList();
            places.values().removeAll(found);
        }
        found.forEach(place -> set(place, List.of()));
    }

    /** Our addresses over the relays where we have a place. */
    public synchronized List<Multiaddr> addresses() {
        return places.values().stream()
                .flatMap(place -> place.announced.stream())
                .toList();
    }

    /** The last connection to a peer is gone: if it is a relay, the place there is too. */
    @Override
    public void peerDisconnected(PeerId peer) {
        Place place;
        synchronized (this) {
            place = places.get(peer);
            if (closed || place == null || place.announced.isEmpty()) {
                return;
            }
        }
        LOG.info("relay {} is gone, asking again", peer);
        set(place, List.of());
        askAfter(place, 1);
    }

    /** Asks no more. */
    public synchronized void close() {
        closed = true;
    }

    private void ask(Place place) {
        synchronized (this) {
            if (closed || place.asking || !place.equals(places.get(place.relay))) {
                return;
            }
            place.asking = true;
            place.attempt++;
        }
        client.reserve(place.relay, place.at).whenComplete((reserved, error) -> {
            boolean renewal;
            synchronized (this) {
                place.asking = false;
                renewal = !place.announced.isEmpty();
            }
            counts.asked(renewal, error == null);
            if (error != null) {
                failed(place, NetworkException.unwrap(error));
            } else {
                granted(place, reserved);
            }
        });
    }

    private void granted(Place place, RelayClient.Reserved reserved) {
        synchronized (this) {
            if (!place.equals(places.get(place.relay))) {
                return; // nobody wants it any more
            }
        }
        long left = reserved.reservation().expireSeconds() - clock.instant().getEpochSecond();
        List<Multiaddr> ours = new ArrayList<>();
        for (Multiaddr address : reserved.reservation().addresses()) {
            Multiaddr circuit = address.withPeerId(place.relay).append(CIRCUIT);
            if (ours.size() < MAX_ADDRESSES && isPlace(circuit)) {
                ours.add(circuit);
            }
        }
        Multiaddr dialed = reserved.relayAddress().withPeerId(place.relay).append(CIRCUIT);
        if (ours.isEmpty() && isPlace(dialed)) {
            ours.add(dialed);
        }
        boolean first;
        synchronized (this) {
            first = place.announced.isEmpty();
            place.failures = 0;
        }
        if (first) {
            LOG.info("reachable over relay {}: {}", place.relay, ours);
        }
        set(place, ours);
        askAfter(place, renewalSeconds(left));
    }

    /** Two minutes before the end, or half way to it; a relay whose clock is wrong is not asked all the time. */
    static long renewalSeconds(long leftSeconds) {
        long wanted = leftSeconds > 2 * RENEWAL_SLACK_SECONDS ? leftSeconds - RENEWAL_SLACK_SECONDS : leftSeconds / 2;
        return Math.min(Math.max(wanted, SHORTEST_PAUSE_SECONDS), TimeUnit.DAYS.toSeconds(1));
    }

    private void failed(Place place, Throwable error) {
        if (place.found) {
            LOG.debug("no place at relay {}, which was found: {}", place.relay, error.getMessage());
            set(place, List.of());
            synchronized (this) {
                places.remove(place.relay, place);
            }
            onLost.accept(place.relay);
            return;
        }
        long pause;
        boolean first;
        synchronized (this) {
            place.failures++;
            first = place.failures == 1;
            pause = pauseSeconds(place.failures);
        }
        if (first) {
            LOG.warn("no place at a relay, trying again: {}", error.getMessage());
        } else {
            LOG.debug("no place at relay {}: {}", place.relay, error.getMessage());
        }
        set(place, List.of());
        askAfter(place, pause);
    }

    static long pauseSeconds(int failures) {
        return Math.min(LONGEST_PAUSE_SECONDS, SHORTEST_PAUSE_SECONDS + (long) failures * failures);
    }

    private void set(Place place, List<Multiaddr> ours) {
        synchronized (this) {
            if (place.announced.equals(ours)) {
                return;
            }
            counts.moved(!place.announced.isEmpty(), !ours.isEmpty());
            place.announced = List.copyOf(ours);
            Registration before = place.retention;
            place.retention = ours.isEmpty() ? () -> {} : retain.apply(place.relay);
            before.close();
        }
        onChange.run();
    }

    private void askAfter(Place place, long seconds) {
        int attempt;
        synchronized (this) {
            if (closed) {
                return;
            }
            attempt = place.attempt;
        }
        try {
            timers.schedule(() -> askIfStill(place, attempt), seconds, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the host is closed, relay {} is not asked", place.relay);
        }
    }

    private void askIfStill(Place place, int attempt) {
        synchronized (this) {
            if (place.attempt != attempt) {
                return;
            }
        }
        ask(place);
    }
}
