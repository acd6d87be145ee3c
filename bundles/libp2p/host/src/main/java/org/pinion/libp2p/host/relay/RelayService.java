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

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.libp2p.host.counts.Counts;
import org.pinion.libp2p.host.exchange.Exchange;
import org.pinion.libp2p.host.swarm.Addresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives places to peers that nobody can dial, and passes on what others send them. Bounds are those of go-libp2p: 128
 * places, 8 of them for one IP address, 16 connections at once for one peer. Thread-safe.
 *
 * @spec https://github.com/libp2p/specs/blob/master/relay/circuit-v2.md
 */
public final class RelayService implements StreamHandler, HostListener {
    /** Two minutes and 128 KiB in each direction: enough to meet and to find a direct way. */
    static final RelayLimit USUAL = new RelayLimit(120, 1 << 17);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.host.relay");
    private static final int MAX_MESSAGE_BYTES = 4096;
    private static final int MAX_PLACES = 128;
    private static final int MAX_PLACES_PER_IP = 8;
    private static final int MAX_CIRCUITS_PER_PEER = 16;
    private static final long PLACE_SECONDS = 3600;
    private static final long STREAM_SECONDS = 60;

    private final Host host;
    private final ScheduledExecutorService timers;
    private final Clock clock;
    private final @Nullable RelayLimit limit;
    private final Map<PeerId, Place> places = new LinkedHashMap<>();
    private final Map<PeerId, Integer> circuits = new HashMap<>();
    /** Keeps the connections of the peers in {@link #circuits}. */
    private final Map<PeerId, Registration> retentions = new HashMap<>();

    private final LongAdder passedBytes = new LongAdder();
    private final Counts counts;

    private record Place(String ip, long expireSeconds, Registration protection) {}

    /** Serves on {@code host}, whose owner lets it hear of connections and gives it {@link RelayClient#HOP}. */
    public RelayService(Host host, ScheduledExecutorService timers, Clock clock, Counts counts) {
        this(host, timers, clock, counts, USUAL);
    }

    /** With another limit of each connection; null = none. */
    RelayService(Host host, ScheduledExecutorService timers, Clock clock, Counts counts, @Nullable RelayLimit limit) {
        this.host = host;
        this.timers = timers;
        this.clock = clock;
        this.counts = counts;
        this.limit = limit;
    }

    @Override
    public void accept(Stream stream) {
        MessageReader reader = new MessageReader(stream, MAX_MESSAGE_BYTES);
        ScheduledFuture<?> deadline;
        try {
            deadline = timers.schedule(() -> stream.reset(Stream.RESET_NONE), STREAM_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException closed) {
            stream.reset(Stream.RESET_NONE);
            return;
        }
        reader.read()
                .thenCompose(message -> answer(stream, reader, message, deadline))
                .whenComplete((done, error) -> {
                    if (error != null) {
                        deadline.cancel(false);
                        LOG.debug("relaying for {}: {}", stream.remotePeer(), error.getMessage());
                        stream.reset(Stream.RESET_NONE);
                    }
                });
    }

    private CompletionStage<Void> answer(
            Stream stream, MessageReader reader, Optional<byte[]> message, ScheduledFuture<?> deadline) {
        HopMessage question;
        try {
            question = HopMessage.decode(message.orElseThrow(() -> new IOException("no question")));
        } catch (IOException e) {
            return end(stream, HopMessage.status(Status.MALFORMED_MESSAGE), deadline);
        }
        RelayPeer target = question.peer();
        if (question.type() == HopMessage.RESERVE) {
            return end(stream, reserve(stream), deadline);
        }
        if (question.type() != HopMessage.CONNECT) {
            return end(stream, HopMessage.status(Status.UNEXPECTED_MESSAGE), deadline);
        }
        return target == null
                ? end(stream, HopMessage.status(Status.MALFORMED_MESSAGE), deadline)
                : connect(stream, reader, target.id(), deadline);
    }

    private static CompletionStage<Void> end(Stream stream, HopMessage answer, ScheduledFuture<?> deadline) {
        return MessageWriter.write(stream, answer.encode()).thenRun(() -> {
            deadline.cancel(false);
            stream.close();
        });
    }

    // ---- places ----

    private HopMessage reserve(Stream stream) {
        PeerId peer = stream.remotePeer();
        Multiaddr from = stream.connection().remoteAddress();
        if (Addresses.isRelayed(from)) {
            return HopMessage.status(Status.PERMISSION_DENIED);
        }
        String ip = from.components().get(0).toString();
        long now = clock.instant().getEpochSecond();
        synchronized (this) {
            places.values().removeIf(place -> {
                boolean over = place.expireSeconds <= now;
                if (over) {
                    place.protection.close();
                }
                return over;
            });
            Place before = places.remove(peer);
            long sameIp = places.values().stream()
                    .filter(place -> place.ip.equals(ip))
                    .count();
            if (places.size() >= MAX_PLACES || sameIp >= MAX_PLACES_PER_IP) {
                if (before != null) {
                    before.protection.close();
                }
                return HopMessage.status(Status.RESERVATION_REFUSED);
            }
            places.put(
                    peer, new Place(ip, now + PLACE_SECONDS, before == null ? host.retain(peer) : before.protection));
        }
        LOG.debug("{} has a place here", peer);
        List<Multiaddr> here = host.addresses().stream()
                .filter(address -> !Addresses.isRelayed(address)
                        // nobody on another machine gets to this one by it
                        && (Addresses.isLoopback(from) || !Addresses.isLoopback(address)))
                .limit(RelayPeer.MAX_ADDRESSES)
                .map(address -> address.withPeerId(host.id()))
                .toList();
        return new HopMessage(HopMessage.STATUS, null, new Reservation(now + PLACE_SECONDS, here), limit, Status.OK);
    }

    /** Who is gone has no place any more. */
    @Override
    public void peerDisconnected(PeerId peer) {
        Place place;
        synchronized (this) {
            place = places.remove(peer);
        }
        if (place != null) {
            place.protection.close();
        }
    }

    /** What it has passed on so far, in both directions. */
    public long passedBytes() {
        return passedBytes.sum();
    }

    /** Takes all places back; connections that are open go on to their limit. */
    public synchronized void stop() {
        places.values().forEach(place -> place.protection.close());
        places.clear();
    }

    // ---- connections ----

    private CompletionStage<Void> connect(
            Stream from, MessageReader fromReader, PeerId target, ScheduledFuture<?> deadline) {
        PeerId source = from.remotePeer();
        if (Addresses.isRelayed(from.connection().remoteAddress())) {
            return end(from, HopMessage.status(Status.PERMISSION_DENIED), deadline);
        }
        Connection there;
        synchronized (this) {
            Place place = places.get(target);
            there = place == null || place.expireSeconds <= clock.instant().getEpochSecond() ? null : way(target);
            if (there != null && !take(source, target)) {
                return end(from, HopMessage.status(Status.RESOURCE_LIMIT_EXCEEDED), deadline);
            }
        }
        if (there == null) {
            return end(from, HopMessage.status(Status.NO_RESERVATION), deadline);
        }
        StopMessage question = new StopMessage(StopMessage.CONNECT, new RelayPeer(source, List.of()), limit, 0);
        CompletableFuture<Opened> opening = there.newStream(List.of(RelayClient.STOP))
                .thenCompose(to -> ask(to, question))
                .toCompletableFuture();
        return opening.handle((opened, error) -> {
                    if (error != null) {
                        leave(source, target);
                        LOG.debug("{} is not reached for {}: {}", target, source, error.getMessage());
                        return end(from, HopMessage.status(Status.CONNECTION_FAILED), deadline);
                    }
                    return begin(from, fromReader, opened, deadline);
                })
                .thenCompose(done -> done);
    }

    private @Nullable Connection way(PeerId target) {
        return host.connections().stream()
                .filter(each -> each.remotePeer().equals(target) && each.isOpen())
                .filter(each -> !Addresses.isRelayed(each.remoteAddress()))
                .findFirst()
                .orElse(null);
    }

    private record Opened(Stream stream, ByteBuffer leftover) {}

    private CompletionStage<Opened> ask(Stream to, StopMessage question) {
        Exchange exchange = new Exchange(to, timers, STREAM_SECONDS);
        return exchange.ask(question.encode())
                .thenApply(message -> {
                    requireYes(message);
                    return new Opened(to, exchange.release());
                })
                .whenComplete((opened, error) -> {
                    if (error != null) {
                        exchange.fail();
                    }
                });
    }

    private static void requireYes(byte[] message) {
        int status;
        try {
            status = StopMessage.decode(message).status();
        } catch (IOException e) {
            status = Status.MALFORMED_MESSAGE;
        }
        if (status != Status.OK) {
            throw new IllegalStateException(Status.text(status));
        }
    }

    private CompletionStage<Void> begin(
            Stream from, MessageReader fromReader, Opened opened, ScheduledFuture<?> deadline) {
        PeerId source = from.remotePeer();
        PeerId target = opened.stream.remotePeer();
        HopMessage yes = new HopMessage(HopMessage.STATUS, null, null, limit, Status.OK);
        return MessageWriter.write(from, yes.encode())
                .thenRun(() -> {
                    deadline.cancel(false);
                    long begun = System.nanoTime();
                    Circulation circulation = new Circulation(from, opened.stream, limit, timers, passedBytes);
                    circulation.run(fromReader.leftover(), opened.leftover()).whenComplete((done, error) -> {
                        counts.relayed(System.nanoTime() - begun);
                        leave(source, target);
                    });
                })
                .whenComplete((done, error) -> {
                    if (error != null) {
                        opened.stream.reset(Stream.RESET_NONE);
                        leave(source, target);
                    }
                });
    }

    private boolean take(PeerId source, PeerId target) {
        if (circuits.getOrDefault(source, 0) >= MAX_CIRCUITS_PER_PEER
                || circuits.getOrDefault(target, 0) >= MAX_CIRCUITS_PER_PEER) {
            return false;
        }
        circuits.merge(source, 1, Integer::sum);
        circuits.merge(target, 1, Integer::sum);
        retentions.computeIfAbsent(source, host::retain);
        retentions.computeIfAbsent(target, host::retain);
        return true;
    }

    private synchronized void leave(PeerId source, PeerId target) {
        for (PeerId peer : List.of(source, target)) {
            circuits.computeIfPresent(peer, (key, count) -> count > 1 ? Integer.valueOf(count - 1) : null);
            Registration retention = circuits.containsKey(peer) ? null : retentions.remove(peer);
            if (retention != null) {
                retention.close();
            }
        }
    }
}
