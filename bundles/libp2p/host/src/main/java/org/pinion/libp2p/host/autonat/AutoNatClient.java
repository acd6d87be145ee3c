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
package org.pinion.libp2p.host.autonat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.libp2p.api.Reachability;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.libp2p.host.exchange.Exchange;
import org.pinion.libp2p.host.peerstore.RecentPeers;
import org.pinion.libp2p.host.swarm.Addresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks connected peers whether they can dial us, one at a time. Thread-safe.
 *
 * @spec https://github.com/libp2p/specs/blob/master/autonat/autonat-v1.md
 */
public final class AutoNatClient {
    /** What the client needs of its host. */
    public interface Self {
        /** Who we are. */
        PeerId id();

        /** Where we are said to be; nobody is asked while this is empty. */
        List<Multiaddr> addresses();

        /** The same, with addresses of which nobody is sure yet. */
        default List<Multiaddr> candidates() {
            return addresses();
        }

        /** The open connections. */
        Collection<Connection> connections();

        /** The protocols a peer serves. */
        Set<String> protocols(PeerId peer);

        /** Where peers say of late that they dialed us; told after each question. */
        default void reachedAt(Set<Multiaddr> addresses) {}

        /** What is believed has changed. */
        void changed(Reachability reachability);
    }

    static final long BOOT_SECONDS = 15;
    static final long RETRY_SECONDS = 90;
    /** While nobody has told: peers may be connected late, and some refuse to dial. */
    private static final long NEXT_SECONDS = 5;

    static final long REFRESH_SECONDS = 15 * 60;
    /** Some addresses may be asked about before the first one has its turn again. */
    private static final long REACHED_SECONDS = 4 * REFRESH_SECONDS;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.host.autonat");
    /** A peer needs up to 15 seconds for an answer. */
    private static final long ANSWER_SECONDS = 30;

    private static final int MAX_ADDRESSES = 16;

    private static final Set<String> SERVED = Set.of(AutoNatService.PROTOCOL, AddressServer.PROTOCOL);

    private final Self self;
    private final ScheduledExecutorService timers;
    private final LongSupplier nanos;
    private final RecentPeers asked;

    /** Where somebody dialed us, and when. */
    private final Map<Multiaddr, Long> reached = new BoundedMap<>(MAX_ADDRESSES, false);

    private final AddressClient questions;
    private final AtomicInteger turn = new AtomicInteger();
    private Opinion opinion = Opinion.NONE;
    private volatile long nextNanos;

    public AutoNatClient(Self self, ScheduledExecutorService timers, LongSupplier nanos) {
        this.self = self;
        this.timers = timers;
        this.nanos = nanos;
        this.asked = new RecentPeers(nanos, TimeUnit.SECONDS.toNanos(RETRY_SECONDS));
        nextNanos = nanos.getAsLong();
        questions = new AddressClient(timers);
    }

    /** Serves {@link AddressServer#DIAL_BACK}. */
    public StreamHandler dialBack() {
        return questions;
    }

    /** Begins to ask, a while from now. */
    public void start() {
        askAfter(BOOT_SECONDS);
    }

    /** What is believed now. */
    public synchronized Reachability reachability() {
        return opinion.reachability();
    }

    /** How firmly that is believed: 0 to 3. */
    public synchronized int confidence() {
        return opinion.confidence();
    }

    /** How long until somebody is asked next; negative while an answer is waited for. */
    public Duration untilNext() {
        return Duration.ofNanos(nextNanos - nanos.getAsLong());
    }

    private void askAfter(long seconds) {
        try {
            timers.schedule(this::probe, seconds, TimeUnit.SECONDS);
            nextNanos = nanos.getAsLong() + TimeUnit.SECONDS.toNanos(seconds);
        } catch (RejectedExecutionException e) {
            LOG.debug("the host is closed, nobody is asked");
        }
    }

    private void probe() {
        List<Multiaddr> addresses = self.addresses().stream()
                .filter(address -> !Addresses.isRelayed(address))
                .limit(MAX_ADDRESSES)
                .toList();
        Connection connection = addresses.isEmpty() ? null : choose();
        if (connection == null) {
            heard(Verdict.NONE);
            return;
        }
        ask(connection, addresses).whenComplete((verdict, error) -> {
            if (error != null) {
                LOG.debug("autonat answer of {}: {}", connection.remotePeer(), error.getMessage());
                heard(Verdict.NONE);
            } else {
                LOG.debug("autonat answer of {}: {}", connection.remotePeer(), verdict);
                heard(verdict);
            }
        });
    }

    /**
     * About one address where the peer can say that, else about all of them: Go peers that have made few QUIC connections
     * refuse to dial a single address of QUIC.
     */
    private CompletableFuture<Verdict> ask(Connection connection, List<Multiaddr> addresses) {
        List<Multiaddr> single = new ArrayList<>(self.candidates());
        single.removeIf(address -> Addresses.isRelayed(address) || !PublicNetwork.contains(address));
        if (!single.isEmpty() && self.protocols(connection.remotePeer()).contains(AddressServer.PROTOCOL)) {
            // each is the first in its turn
            Collections.rotate(single, turn.getAndIncrement());
            CompletableFuture<Verdict> verdict =
                    questions.ask(connection, single.subList(0, Math.min(MAX_ADDRESSES, single.size())));
            return self.protocols(connection.remotePeer()).contains(AutoNatService.PROTOCOL)
                    ? verdict.thenCompose(
                            said -> said.equals(Verdict.NONE) ? askAboutAll(connection, addresses) : verdict)
                    : verdict;
        }
        return askAboutAll(connection, addresses);
    }

    private CompletableFuture<Verdict> askAboutAll(Connection connection, List<Multiaddr> addresses) {
        return connection
                .newStream(List.of(AutoNatService.PROTOCOL))
                .thenCompose(stream -> ask(stream, DialRequest.encode(self.id(), addresses)))
                .thenApply(answer -> new Verdict(meaning(answer.status()), answer.address()))
                .toCompletableFuture();
    }

    private static Reachability meaning(int status) {
        return switch (status) {
            case DialAnswer.OK -> Reachability.PUBLIC;
            case DialAnswer.DIAL_ERROR -> Reachability.PRIVATE;
            default -> Reachability.UNKNOWN;
        };
    }

    /** Any of the peers that offer it and were not asked just before. */
    private @Nullable Connection choose() {
        List<Connection> able = new ArrayList<>();
        for (Connection each : self.connections()) {
            if (!Addresses.isRelayed(each.remoteAddress())
                    && self.protocols(each.remotePeer()).stream().anyMatch(SERVED::contains)) {
                able.add(each);
            }
        }
        Collections.shuffle(able);
        for (Connection each : able) {
            if (asked.addIfOver(each.remotePeer())) {
                return each;
            }
        }
        return null;
    }

    private CompletableFuture<DialAnswer> ask(Stream stream, byte[] question) {
        Exchange exchange = new Exchange(stream, timers, ANSWER_SECONDS);
        return exchange.ask(question)
                .thenCompose(message -> Exchange.decode(message, DialAnswer::decode))
                .whenComplete((answer, error) -> exchange.end(error));
    }

    private void heard(Verdict verdict) {
        Opinion before;
        Opinion now;
        Set<Multiaddr> at;
        synchronized (this) {
            before = opinion;
            now = before.after(note(verdict));
            opinion = now;
            at = Set.copyOf(reached.keySet());
        }
        self.reachedAt(at);
        if (now.reachability() != before.reachability()) {
            LOG.info("reachable from the public network: {}", now.reachability());
            self.changed(now.reachability());
        }
        if (now.reachability() == Reachability.UNKNOWN) {
            askAfter(NEXT_SECONDS); // another one, nobody is asked twice within RETRY_SECONDS
        } else {
            askAfter(now.isFirm() ? REFRESH_SECONDS : RETRY_SECONDS);
        }
    }

    /** Remembers where we were reached; that one address is not says nothing about us while another one is. */
    private Reachability note(Verdict verdict) {
        long now = nanos.getAsLong();
        reached.values().removeIf(when -> now - when > TimeUnit.SECONDS.toNanos(REACHED_SECONDS));
        Multiaddr address = verdict.address();
        if (address != null) {
            reached.remove(address.withoutPeerId());
        }
        if (address != null && verdict.reachability() == Reachability.PUBLIC) {
            reached.put(address.withoutPeerId(), now);
        }
        boolean elsewhere = address != null && verdict.reachability() == Reachability.PRIVATE && !reached.isEmpty();
        return elsewhere ? Reachability.PUBLIC : verdict.reachability();
    }
}
