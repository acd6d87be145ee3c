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
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Reachability;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamHandler;
import org.pinion.libp2p.host.autonat.AddressMessage.Answer;
import org.pinion.libp2p.host.autonat.AddressMessage.Payment;
import org.pinion.libp2p.host.autonat.AddressMessage.Price;
import org.pinion.libp2p.host.autonat.AddressMessage.Question;
import org.pinion.libp2p.host.exchange.Exchange;

/**
 * Asks peers to dial single addresses of ours, the second version of AutoNAT. Whoever says that it did has to show a
 * number there that only it was told. Thread-safe.
 *
 * @spec https://github.com/libp2p/specs/blob/master/autonat/autonat-v2.md
 */
final class AddressClient implements StreamHandler {
    /** The most that a peer may want before it dials an address that is not ours as it sees us. */
    private static final long MAX_PRICE_BYTES = 100_000;

    private static final int PAYMENT_BYTES = 4000;
    private static final long ANSWER_SECONDS = 30;
    private static final long NONCE_SECONDS = 5;
    private static final int MAX_QUESTIONS = 16;

    private final ScheduledExecutorService timers;
    private final SecureRandom random = new SecureRandom();
    /** Where each number that we told was shown. */
    private final Map<Long, CompletableFuture<Multiaddr>> shown = new ConcurrentHashMap<>();

    AddressClient(ScheduledExecutorService timers) {
        this.timers = timers;
    }

    /** Asks about the first of these public addresses that the peer can dial. */
    CompletableFuture<Verdict> ask(Connection server, List<Multiaddr> addresses) {
        if (shown.size() >= MAX_QUESTIONS) {
            return CompletableFuture.completedFuture(Verdict.NONE);
        }
        long nonce = random.nextLong();
        CompletableFuture<Multiaddr> proof = new CompletableFuture<>();
        shown.put(nonce, proof);
        return server.newStream(List.of(AddressServer.PROTOCOL))
                .thenCompose(stream -> ask(stream, new Question(List.copyOf(addresses), nonce), proof))
                .whenComplete((verdict, error) -> shown.remove(nonce))
                .toCompletableFuture();
    }

    private CompletableFuture<Verdict> ask(Stream stream, Question question, CompletableFuture<Multiaddr> proof) {
        Exchange exchange = new Exchange(stream, timers, ANSWER_SECONDS);
        return exchange.ask(question.encode())
                .thenCompose(AddressMessage::understand)
                .thenCompose(came -> pay(exchange, question, came))
                .thenCompose(answer -> judge(question, answer, proof))
                .whenComplete((verdict, error) -> exchange.end(error));
    }

    /** Sends the data that the peer wants, if it does, and gives its answer. */
    private static CompletableFuture<Answer> pay(Exchange exchange, Question question, AddressMessage came) {
        if (came instanceof Answer answer) {
            return CompletableFuture.completedFuture(answer);
        }
        if (!(came instanceof Price price)
                || price.index() < 0
                || price.index() >= question.addresses().size()
                || price.bytes() < 0
                || price.bytes() > MAX_PRICE_BYTES) {
            return CompletableFuture.failedFuture(new IOException("unexpected autonat message " + came));
        }
        CompletableFuture<Void> paid = CompletableFuture.completedFuture(null);
        byte[] part = new Payment(PAYMENT_BYTES).encode();
        for (long left = price.bytes(); left > 0; left -= PAYMENT_BYTES) {
            paid = paid.thenCompose(done -> exchange.write(part));
        }
        return paid.thenCompose(done -> exchange.read())
                .thenCompose(AddressMessage::understand)
                .thenCompose(next -> next instanceof Answer answer
                        ? CompletableFuture.completedFuture(answer)
                        : CompletableFuture.failedFuture(new IOException("no autonat answer after the data")));
    }

    private static CompletableFuture<Verdict> judge(
            Question question, Answer answer, CompletableFuture<Multiaddr> proof) {
        if (answer.status() != Answer.OK) {
            return CompletableFuture.completedFuture(Verdict.NONE);
        }
        @Nullable
        Multiaddr address =
                answer.index() >= 0 && answer.index() < question.addresses().size()
                        ? question.addresses().get(answer.index())
                        : null;
        if (address == null) {
            return CompletableFuture.failedFuture(
                    new IOException("autonat answer for address " + answer.index() + ", which was not asked about"));
        }
        return switch (answer.dialStatus()) {
            case Answer.DIAL_ERROR -> CompletableFuture.completedFuture(new Verdict(Reachability.PRIVATE, address));
            // our answer there may be lost, what counts is that the number came
            case Answer.OK, Answer.DIAL_BACK_ERROR ->
                proof.copy()
                        .orTimeout(NONCE_SECONDS, TimeUnit.SECONDS)
                        .thenCompose(at -> at.has("ws") == address.has("ws")
                                ? CompletableFuture.completedFuture(new Verdict(Reachability.PUBLIC, address))
                                : CompletableFuture.failedFuture(
                                        new IOException("the peer came to " + at + ", not to " + address)));
            default -> CompletableFuture.completedFuture(Verdict.NONE);
        };
    }

    /** Serves {@link AddressServer#DIAL_BACK}: somebody shows a number. */
    @Override
    public void accept(Stream stream) {
        Exchange exchange = new Exchange(stream, timers, NONCE_SECONDS);
        exchange.read()
                .thenCompose(message -> {
                    CompletableFuture<Multiaddr> asked = shown.get(nonce(message));
                    if (asked == null || !asked.complete(stream.connection().localAddress())) {
                        return CompletableFuture.failedFuture(new IOException("a number that nobody waits for"));
                    }
                    return exchange.write(new byte[0]); // all fields of a good answer are zero
                })
                .whenComplete((done, error) -> exchange.end(error));
    }

    private static long nonce(byte[] message) {
        try {
            return ProtoMessage.of(message).fixed64(1);
        } catch (IOException e) {
            return 0;
        }
    }
}
