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
package org.pinion.libp2p.host.swarm;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.EventExecutor;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.host.swarm.Addresses.Target;

/**
 * Dials the addresses of one peer: one after another with a short head start for each, until one is a connection.
 * Fields belong to {@code loop}.
 */
final class PeerDial {
    private record Attempt(Multiaddr address, InetSocketAddress socket) {}

    private static final long HEAD_START_PRIVATE_MILLIS = 30;
    private static final long HEAD_START_PUBLIC_MILLIS = 250;
    /** A connection without a relay is worth waiting for. */
    private static final long HEAD_START_BEFORE_RELAYS_MILLIS = 500;

    private static final int MAX_EXPANDED = 16;
    private static final int MAX_ADDRESSES = 32;

    private final PeerId peer;
    private final Dials dials;
    private final BackOff backOff;
    private final EventExecutor loop;
    private final Deque<Multiaddr> untried;
    private final Deque<Attempt> resolved = new ArrayDeque<>();
    /** Names that led to addresses: when none of those works, the name is left alone for a while too. */
    private final Set<Multiaddr> expanded = new HashSet<>();

    private final Map<Multiaddr, NetworkException> failures = new LinkedHashMap<>();
    private final Set<Channel> channels = new HashSet<>();
    private final Set<CompletableFuture<MuxedConnection>> handshakes = new HashSet<>();
    private final CompletableFuture<MuxedConnection> result = new CompletableFuture<>();
    /** All addresses that callers gave, tried or not. */
    private final Set<Multiaddr> given;
    /** Addresses at which a socket was opened. */
    private final Set<Multiaddr> attempted = new HashSet<>();

    private boolean started;
    private int running;
    private long begunNanos;

    /** Set when a TLS handshake with the peer has failed: later attempts of this dial propose Noise first. */
    private boolean noiseFirst;

    private @Nullable ScheduledFuture<?> headStart;

    PeerDial(PeerId peer, List<Multiaddr> addresses, Dials dials, BackOff backOff, EventExecutor loop) {
        this.peer = peer;
        this.untried = new ArrayDeque<>(ranked(addresses));
        this.given = new HashSet<>(addresses);
        this.dials = dials;
        this.backOff = backOff;
        this.loop = loop;
    }

    /** The outcome; completes on {@code loop}. */
    CompletableFuture<MuxedConnection> result() {
        return result;
    }

    /** Private addresses first: they answer at once or not at all. QUIC before TCP, as it connects faster. Relays last. */
    static List<Multiaddr> ranked(List<Multiaddr> addresses) {
        List<Multiaddr> ranked = new ArrayList<>(addresses);
        ranked.sort(Comparator.comparing(Addresses::isRelayed)
                .thenComparing(address -> !Addresses.isPrivate(address))
                .thenComparing(address -> Addresses.quicTarget(address).isEmpty()));
        return ranked;
    }

    void start() {
        loop.execute(() -> {
            started = true;
            begunNanos = System.nanoTime();
            next();
        });
    }

    /** Tries further addresses too, so that a peer that moved need not wait for the timeout at its old address. */
    void add(List<Multiaddr> addresses) {
        loop.execute(() -> {
            boolean idle = started && untried.isEmpty() && resolved.isEmpty();
            for (Multiaddr address : ranked(addresses)) {
                if (given.size() < MAX_ADDRESSES && given.add(address)) {
                    untried.add(address);
                }
            }
            if (idle && !untried.isEmpty()) {
                next();
            }
        });
    }

    /** Gives up, also before the start. */
    void expire(Duration timeout) {
        loop.execute(() -> {
            NetworkException late =
                    new NetworkException(Reason.TIMEOUT, "no answer within " + timeout.toMillis() + " ms");
            if (!result.isDone()) {
                // silent addresses cost the most, so they back off like those that refuse
                attempted.removeAll(failures.keySet());
                attempted.forEach(address -> backOff.failed(peer, address));
            }
            finish(null, late);
        });
    }

    void abort(NetworkException error) {
        loop.execute(() -> finish(null, error));
    }

    private void next() {
        if (headStart != null) {
            headStart.cancel(false);
            headStart = null;
        }
        if (result.isDone()) {
            return;
        }
        Attempt attempt = resolved.poll();
        if (attempt != null) {
            dial(attempt);
        } else {
            Multiaddr address = untried.poll();
            if (address == null) {
                if (running == 0) {
                    finish(null, null);
                }
                return;
            }
            prepare(address);
        }
    }

    private void prepare(Multiaddr address) {
        if (DnsAddresses.isDnsAddress(address)) {
            expand(address);
            return;
        }
        if (Addresses.isRelayed(address)) {
            dialOverRelay(address);
            return;
        }
        Target target = Addresses.target(address)
                .or(() -> Addresses.quicTarget(address))
                .orElseThrow();
        if (!target.isName()) {
            dial(new Attempt(address, new InetSocketAddress(target.host(), target.port())));
            return;
        }
        running++;
        dials.resolve(target)
                .whenComplete((found, error) -> loop.execute(() -> {
                    running--;
                    if (error != null) {
                        failed(address, error);
                    } else {
                        found.forEach(socket -> resolved.add(new Attempt(address, socket)));
                        next();
                    }
                }));
        scheduleNext(HEAD_START_PUBLIC_MILLIS);
    }

    private void expand(Multiaddr address) {
        running++;
        Multiaddr ofPeer = address.withoutPeerId().withPeerId(peer);
        dials.expand(ofPeer)
                .whenComplete((found, error) -> loop.execute(() -> {
                    running--;
                    if (error != null) {
                        failed(address, error);
                    } else {
                        expanded.add(address);
                        ranked(found).stream()
                                .filter(each -> !DnsAddresses.isDnsAddress(each) && dials.isDialable(each))
                                .limit(MAX_EXPANDED)
                                .forEach(untried::add);
                        next();
                    }
                }));
        scheduleNext(HEAD_START_PUBLIC_MILLIS);
    }

    private void dialOverRelay(Multiaddr address) {
        running++;
        dials.tried(System.nanoTime() - begunNanos);
        dials.overRelay(address, peer, noiseFirst)
                .whenComplete((connection, error) -> loop.execute(() -> {
                    running--;
                    if (connection != null) {
                        finish(connection, null);
                    } else if (TlsFailedException.is(error) && !result.isDone()) {
                        noiseFirst = true;
                        dialOverRelay(address);
                    } else {
                        failed(address, error);
                    }
                }));
        scheduleNext(HEAD_START_PUBLIC_MILLIS);
    }

    private void dial(Attempt attempt) {
        InetAddress ip = attempt.socket().getAddress();
        if (!dials.allows(peer, attempt.address().withoutPeerId(), ip)) {
            failed(
                    attempt.address(),
                    new NetworkException(Reason.NO_ADDRESS, "not dialed, a stranger named " + ip.getHostAddress()));
            return;
        }
        dials.tried(System.nanoTime() - begunNanos);
        attempted.add(attempt.address());
        if (Addresses.quicTarget(attempt.address()).isPresent()) {
            connectOverQuic(attempt);
        } else {
            connect(attempt, dials.hasOwnPort(attempt.socket()));
        }
        scheduleNext(Addresses.isPrivate(attempt.address()) ? HEAD_START_PRIVATE_MILLIS : HEAD_START_PUBLIC_MILLIS);
    }

    private void connectOverQuic(Attempt attempt) {
        running++;
        CompletableFuture<MuxedConnection> dialing = dials.overQuic(attempt.socket(), peer);
        handshakes.add(dialing);
        dialing.whenComplete((connection, error) -> loop.execute(() -> {
            handshakes.remove(dialing);
            onDone(attempt, false, connection, error);
        }));
    }

    private void connect(Attempt attempt, boolean fromOwnPort) {
        running++;
        ChannelFuture connecting = dials.connect(attempt.socket(), fromOwnPort);
        Channel channel = connecting.channel();
        channels.add(channel);
        boolean withNoise = noiseFirst;
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                // on the loop of the channel, so that no byte is read before the handlers are there
                dials.upgrade(channel, peer, attempt.address(), withNoise)
                        .whenComplete((connection, error) -> loop.execute(() -> {
                            channels.remove(channel);
                            onDone(attempt, fromOwnPort, connection, error);
                        }));
            } else {
                loop.execute(() -> {
                    channels.remove(channel);
                    onDone(attempt, fromOwnPort, null, done.cause());
                });
            }
        });
    }

    private void scheduleNext(long headStartMillis) {
        Multiaddr following = untried.peek();
        boolean relaysFollow = resolved.isEmpty() && following != null && Addresses.isRelayed(following);
        long millis = relaysFollow ? HEAD_START_BEFORE_RELAYS_MILLIS : headStartMillis;
        if (headStart == null && (!untried.isEmpty() || !resolved.isEmpty())) {
            headStart = loop.schedule(
                    () -> {
                        headStart = null;
                        next();
                    },
                    millis,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void onDone(
            Attempt attempt, boolean fromOwnPort, @Nullable MuxedConnection connection, @Nullable Throwable error) {
        running--;
        if (connection != null) {
            finish(connection, null);
        } else if (error != null && fromOwnPort && !result.isDone() && isOfOwnPort(error)) {
            connect(attempt, false);
        } else if (TlsFailedException.is(error) && !result.isDone()) {
            noiseFirst = true;
            connect(attempt, false);
        } else if (error != null) {
            failed(attempt.address(), error);
        }
    }

    /**
     * True if another port may do better: this one has a connection to there already or had one a moment ago, or both
     * sides dialed each other at once, so that two dialers met in one connection.
     */
    private static boolean isOfOwnPort(Throwable error) {
        return error instanceof NetworkException known
                ? known.reason() == Reason.HANDSHAKE_FAILED
                : error instanceof BindException || error.getCause() instanceof BindException;
    }

    private void failed(Multiaddr address, Throwable error) {
        if (!result.isDone()) {
            backOff.failed(peer, address);
            failures.put(address, describe(error));
            next();
        }
    }

    private static NetworkException describe(Throwable error) {
        Throwable cause = NetworkException.unwrap(error);
        if (cause instanceof NetworkException known) {
            return known;
        }
        return new NetworkException(Reason.DIAL_FAILED, String.valueOf(cause.getMessage()), cause);
    }

    private void finish(@Nullable MuxedConnection connection, @Nullable NetworkException general) {
        if (result.isDone()) {
            if (connection != null) {
                connection.close();
            }
            return;
        }
        if (headStart != null) {
            headStart.cancel(false);
        }
        if (connection != null) {
            backOff.clear(peer);
            result.complete(connection);
        } else {
            expanded.forEach(address -> backOff.failed(peer, address));
            result.completeExceptionally(failure(general));
        }
        channels.forEach(Channel::close);
        List.copyOf(handshakes).forEach(dialing -> dialing.cancel(false));
    }

    private NetworkException failure(@Nullable NetworkException general) {
        for (NetworkException each : failures.values()) {
            if (each.reason() == Reason.SECRET_DIFFERS) {
                return each;
            }
        }
        if (general != null && general.reason() != Reason.TIMEOUT) {
            return general;
        }
        StringBuilder text = new StringBuilder("cannot connect to ").append(peer);
        if (general != null) {
            text.append(": ").append(general.getMessage());
        }
        failures.forEach((address, error) ->
                text.append("; ").append(address).append(": ").append(error.getMessage()));
        return new NetworkException(Reason.DIAL_FAILED, text.toString(), general);
    }
}
