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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.libp2p.host.TestHosts.await;
import static org.pinion.libp2p.host.Vectors.hex;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Reachability;
import org.pinion.libp2p.host.Fuzz;
import org.pinion.libp2p.host.PipeConnection;
import org.pinion.libp2p.host.PipeEnd;
import org.pinion.libp2p.host.autonat.AddressMessage.Answer;
import org.pinion.libp2p.host.autonat.AddressMessage.Payment;
import org.pinion.libp2p.host.autonat.AddressMessage.Price;
import org.pinion.libp2p.host.autonat.AddressMessage.Question;

/** The second version of AutoNAT: our client and our server, with dials that the test makes up. */
class AddressCheckTest {
    private static final PeerId US = PeerId.of(PrivateKey.generate(KeyType.ED25519));
    private static final PeerId THEM = PeerId.of(PrivateKey.generate(KeyType.ED25519));
    private static final Multiaddr AT = Multiaddr.parse("/ip4/8.8.8.8/tcp/4001");
    private static final Multiaddr ELSEWHERE = Multiaddr.parse("/ip4/9.9.9.9/tcp/4001");
    private static final Multiaddr INSIDE = Multiaddr.parse("/ip4/192.168.1.2/tcp/4001");

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final AddressClient client = new AddressClient(timers);
    private final List<Multiaddr> dialed = new ArrayList<>();
    private final List<PipeEnd> asked = new ArrayList<>();
    private int dialStatus = Answer.OK;
    private long lie;
    private final AddressServer server = new AddressServer(timers, this::show, System::nanoTime);

    @AfterEach
    void close() {
        timers.shutdownNow();
    }

    private PipeConnection connection(PeerId to, Multiaddr remote, Multiaddr local) {
        return new PipeConnection(to, remote, local, true, protocol -> {
            PipeConnection back = new PipeConnection(US, AT, remote, false, other -> {
                throw new UnsupportedOperationException();
            });
            PipeEnd end = PipeEnd.open(protocol, connection(to, remote, local), back);
            asked.add(end);
            server.accept(end.other());
            return end;
        });
    }

    /** Stands for the dial to the client: shows the number there unless it cannot be reached. */
    private CompletableFuture<Integer> show(PeerId peer, Multiaddr address, long nonce) {
        assertThat(peer).isEqualTo(US);
        dialed.add(address);
        if (dialStatus == Answer.OK) {
            PipeConnection came = new PipeConnection(THEM, ELSEWHERE, INSIDE, false, protocol -> null);
            PipeEnd end = PipeEnd.open(AddressServer.DIAL_BACK, came, came);
            client.accept(end);
            byte[] message = Proto.write(out -> out.writeFixed64(1, nonce + lie));
            end.other().write(MessageWriter.frame(message));
        }
        return CompletableFuture.completedFuture(dialStatus);
    }

    private Verdict ask(Multiaddr... addresses) {
        return await(client.ask(connection(THEM, ELSEWHERE, INSIDE), List.of(addresses)));
    }

    @Test
    void messagesAreThoseOfTheSpecification() throws Exception {
        Question question = new Question(List.of(AT), 1);
        assertThat(question.encode()).isEqualTo(hex("0a13" + "0a080408080808060fa1" + "110100000000000000"));
        assertThat(new Answer(200, 0, 200).encode()).isEqualTo(hex("1206" + "08c801" + "18c801"));
        assertThat(new Price(1, 30_000).encode()).isEqualTo(hex("1a06" + "0801" + "10b0ea01"));
        assertThat(new Payment(2).encode()).isEqualTo(hex("2204" + "0a020000"));
        for (AddressMessage each :
                List.of(question, new Answer(200, 3, 100), new Price(1, 30_000), new Payment(4000))) {
            assertThat(AddressMessage.decode(each.encode())).isEqualTo(each);
        }
        Fuzz.damage(
                List.of(question.encode(), new Answer(200, 3, 100).encode(), new Price(1, 9).encode()),
                AddressMessage::decode);
    }

    @Test
    void weArePublicWhereSomebodyShowsTheNumberThatWeTold() {
        assertThat(ask(AT)).isEqualTo(new Verdict(Reachability.PUBLIC, AT));
        assertThat(dialed).containsExactly(AT);

        dialStatus = Answer.DIAL_ERROR;
        assertThat(ask(AT)).isEqualTo(new Verdict(Reachability.PRIVATE, AT));
    }

    @Test
    @Tag("slow")
    void aWrongNumberIsNoProof() {
        lie = 1;
        assertThatThrownBy(() -> ask(AT)).hasRootCauseInstanceOf(TimeoutException.class);
    }

    @Test
    @Tag("slow")
    void whoNamesAnotherMachinePaysBeforeItIsDialed() {
        assertThat(ask(ELSEWHERE)).isEqualTo(new Verdict(Reachability.PUBLIC, ELSEWHERE));
        assertThat(asked.get(0).written()).isBetween(30_000L, 110_000L);

        assertThat(ask(AT)).isEqualTo(new Verdict(Reachability.PUBLIC, AT));
        assertThat(asked.get(1).written()).isLessThan(100);
    }

    @Test
    @Tag("slow")
    void whoHasAnAnswerMayAskAgainAtOnce() {
        Connection to = connection(THEM, ELSEWHERE, INSIDE);

        CompletableFuture<Verdict> second =
                client.ask(to, List.of(ELSEWHERE)).thenCompose(first -> client.ask(to, List.of(AT)));

        assertThat(await(second)).isEqualTo(new Verdict(Reachability.PUBLIC, AT));
    }

    @Test
    void whoDoesNotPayIsNotServed() {
        PipeEnd end = (PipeEnd) await(connection(THEM, ELSEWHERE, INSIDE).newStream(List.of(AddressServer.PROTOCOL)));
        end.write(MessageWriter.frame(new Question(List.of(ELSEWHERE), 7).encode()));
        end.write(MessageWriter.frame(new Payment(10).encode()));

        assertThat(end.other().isReset()).isTrue();
        assertThat(dialed).isEmpty();
    }

    @Test
    void privateMachinesAreNeverDialed() {
        assertThat(ask(INSIDE, Multiaddr.parse("/ip4/127.0.0.1/tcp/1"), Multiaddr.parse("/ip6/fd00::1/tcp/1")))
                .isEqualTo(Verdict.NONE);
        assertThat(ask(INSIDE, AT)).isEqualTo(new Verdict(Reachability.PUBLIC, AT));
        assertThat(dialed).containsExactly(AT);
    }

    @Test
    void onePeerAsksTwelveTimesInAMinute() {
        for (int i = 0; i < 12; i++) {
            assertThat(ask(AT).reachability()).isEqualTo(Reachability.PUBLIC);
        }
        assertThat(ask(AT)).isEqualTo(Verdict.NONE);
        assertThat(dialed).hasSize(12);
    }

    private static final class Asker implements AutoNatClient.Self {
        private final List<Connection> connections = new ArrayList<>();
        private final CompletableFuture<Reachability> heard = new CompletableFuture<>();

        @Override
        public PeerId id() {
            return US;
        }

        @Override
        public List<Multiaddr> addresses() {
            return List.of(AT);
        }

        @Override
        public Collection<Connection> connections() {
            return connections;
        }

        @Override
        public Set<String> protocols(PeerId peer) {
            return Set.of(AddressServer.PROTOCOL);
        }

        @Override
        public void changed(Reachability reachability) {
            heard.complete(reachability);
        }
    }

    /** Waits a thousandth of the time. */
    private static final class Hasty extends ScheduledThreadPoolExecutor {
        Hasty() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return super.schedule(task, unit.toMillis(delay), TimeUnit.MICROSECONDS);
        }
    }

    @Test
    void whoRefusesToDialIsFollowedByAnother() {
        Asker asker = new Asker();
        for (int i = 0; i < 3; i++) {
            PeerId refusing = PeerId.of(PrivateKey.generate(KeyType.ED25519));
            PipeConnection to = new PipeConnection(refusing, ELSEWHERE, INSIDE, true, protocol -> {
                PipeEnd end = PipeEnd.open(protocol, asker.connections.get(0), asker.connections.get(0));
                end.other().write(MessageWriter.frame(new Answer(Answer.REFUSED, 0, 0).encode()));
                return end;
            });
            asker.connections.add(to);
        }
        dialStatus = Answer.DIAL_ERROR;
        asker.connections.add(connection(THEM, ELSEWHERE, INSIDE));
        Hasty hasty = new Hasty();
        try {
            new AutoNatClient(asker, hasty, System::nanoTime).start();

            assertThat(await(asker.heard)).isEqualTo(Reachability.PRIVATE);
        } finally {
            hasty.shutdownNow();
        }
    }
}
