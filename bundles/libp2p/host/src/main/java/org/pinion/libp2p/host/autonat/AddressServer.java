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

import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.PeerCounts;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.libp2p.host.autonat.AddressMessage.Answer;
import org.pinion.libp2p.host.autonat.AddressMessage.Payment;
import org.pinion.libp2p.host.autonat.AddressMessage.Price;
import org.pinion.libp2p.host.autonat.AddressMessage.Question;
import org.pinion.libp2p.host.exchange.Exchange;
import org.pinion.libp2p.host.swarm.Addresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dials single public addresses for peers that want to know whether they can be reached there, the second version of
 * AutoNAT. Who names an address of somebody else pays for the dial with more bytes than it causes. Thread-safe.
 *
 * @spec https://github.com/libp2p/specs/blob/master/autonat/autonat-v2.md
 */
public final class AddressServer implements StreamHandler {
    /** Protocol id of the questions. */
    public static final String PROTOCOL = "/libp2p/autonat/2/dial-request";
    /** Protocol id of what is said at the address. */
    public static final String DIAL_BACK = "/libp2p/autonat/2/dial-back";

    /** Dials from another identity and another port, so that nothing that is open already is taken for an answer. */
    public interface DialBack {
        /** Shows a number at an address; gives the dial status of the answer, and never fails. */
        CompletableFuture<Integer> show(PeerId peer, Multiaddr address, long nonce);
    }

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.host.autonat");
    private static final long STREAM_SECONDS = 60;
    private static final int MIN_PRICE_BYTES = 30_000;
    private static final int MAX_PRICE_BYTES = 100_000;
    /** Smaller parts are work for us and none for who sends them. */
    private static final int MIN_PAYMENT_BYTES = 1000;
    /** Many that name one victim do not make us dial it at one moment. */
    private static final int MAX_PAUSE_MILLIS = 3000;

    private final ScheduledExecutorService timers;
    private final DialBack dialBack;
    private final SecureRandom random = new SecureRandom();
    private final Rates questions;
    private final Rates paid;
    private final PeerCounts busy = new PeerCounts(1);

    public AddressServer(ScheduledExecutorService timers, DialBack dialBack, LongSupplier nanos) {
        this.timers = timers;
        this.dialBack = dialBack;
        questions = new Rates(nanos, 60, 12);
        paid = new Rates(nanos, 12, 12);
    }

    @Override
    public void accept(Stream stream) {
        PeerId peer = stream.remotePeer();
        Exchange exchange = new Exchange(stream, timers, STREAM_SECONDS);
        boolean first = busy.tryAcquire(peer);
        CompletableFuture<Answer> answer = first && questions.take(peer)
                ? exchange.read()
                        .thenCompose(AddressMessage::understand)
                        .thenCompose(message -> answer(exchange, message))
                : CompletableFuture.completedFuture(new Answer(Answer.REJECTED, 0, 0));
        // before the answer leaves: who has it may ask again at once
        CompletableFuture<Answer> free = answer.whenComplete((done, error) -> {
            if (first) {
                busy.release(peer);
            }
        });
        free.thenCompose(done -> exchange.write(done.encode())).whenComplete((done, error) -> {
            if (error != null) {
                LOG.debug("autonat question of {}: {}", peer, error.getMessage());
            }
            exchange.end(error);
        });
    }

    private CompletableFuture<Answer> answer(Exchange exchange, AddressMessage message) {
        if (!(message instanceof Question question)) {
            return CompletableFuture.failedFuture(new IOException("no question"));
        }
        int index = 0;
        while (index < question.addresses().size()
                && !isDialable(question.addresses().get(index))) {
            index++;
        }
        if (index == question.addresses().size()) {
            return CompletableFuture.completedFuture(new Answer(Answer.REFUSED, 0, 0));
        }
        Stream stream = exchange.stream();
        PeerId peer = stream.remotePeer();
        Multiaddr address = question.addresses().get(index);
        int chosen = index;
        Optional<InetAddress> seen = Addresses.isRelayed(stream.connection().remoteAddress())
                ? Optional.empty()
                : Addresses.ip(stream.connection().remoteAddress());
        CompletableFuture<?> allowed = CompletableFuture.completedFuture(null);
        if (!seen.equals(Addresses.ip(address))) {
            if (!paid.take(peer)) {
                return CompletableFuture.completedFuture(new Answer(Answer.REJECTED, 0, 0));
            }
            int price = MIN_PRICE_BYTES + random.nextInt(MAX_PRICE_BYTES - MIN_PRICE_BYTES);
            allowed = exchange.write(new Price(chosen, price).encode())
                    .thenCompose(done -> collect(exchange, price))
                    .thenCompose(done -> pause());
        }
        return allowed.thenCompose(done -> dialBack.show(peer, address, question.nonce()))
                .thenApply(status -> new Answer(Answer.OK, chosen, status));
    }

    private static boolean isDialable(@Nullable Multiaddr address) {
        return address != null
                && Addresses.target(address).filter(target -> !target.isName()).isPresent()
                && PublicNetwork.contains(address);
    }

    private static CompletableFuture<Void> collect(Exchange exchange, int left) {
        return exchange.read().thenCompose(AddressMessage::understand).thenCompose(message -> {
            int bytes = message instanceof Payment part ? part.bytes() : 0;
            if (bytes >= left) {
                return CompletableFuture.completedFuture(null);
            }
            return bytes < MIN_PAYMENT_BYTES
                    ? CompletableFuture.failedFuture(
                            new IOException(bytes + " bytes at once for a dial, need " + MIN_PAYMENT_BYTES))
                    : collect(exchange, left - bytes);
        });
    }

    private CompletableFuture<?> pause() {
        return Exchange.after(timers, TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_PAUSE_MILLIS)), true);
    }
}
