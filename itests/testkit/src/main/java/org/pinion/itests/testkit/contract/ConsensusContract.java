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
package org.pinion.itests.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.contract.Stages.await;
import static org.pinion.itests.testkit.contract.Stages.awaitUntil;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinState;

/** What every consensus component does with pins, whatever way it agrees. */
public abstract class ConsensusContract {
    private static final Instant CREATED = Instant.parse("2026-01-01T00:00:00Z");

    private final List<Member> members = new ArrayList<>();

    /** For an implementation's test. */
    protected ConsensusContract() {}

    /** A peer that takes part. */
    protected interface Member extends AutoCloseable {
        /** Its id. */
        PeerId id();

        /** The component under test. */
        Consensus consensus();

        /** The pin set of this peer. */
        PinState pins();

        /** Ends it as its component would be ended; its data stay. */
        @Override
        void close();
    }

    /**
     * Starts a peer and returns when it takes part. All that one test starts are one cluster.
     *
     * @param name of its data: started again with the same name, it is the same peer
     * @param listeners who hears of changes
     */
    protected abstract Member start(String name, List<PinsetListener> listeners);

    /** Runs a task that may block, beside the test. A simulation overrides it. */
    protected CompletionStage<?> inThread(Runnable task) {
        return CompletableFuture.runAsync(task, work -> new Thread(work).start());
    }

    /** Ends what the test left. */
    @AfterEach
    protected void stopMembers() {
        members.forEach(Member::close);
    }

    private Member started(String name, PinsetListener... listeners) {
        Member member = start(name, List.of(listeners));
        members.add(member);
        return member;
    }

    private void stop(Member member) {
        members.remove(member);
        member.close();
    }

    @Test
    void whatIsAcknowledgedIsInThePinSetAndWasHeardOf() {
        Heard heard = new Heard();
        Member peer = started("a", heard);

        await(log(peer, pin(1, "one")));
        assertThat(names(peer)).containsExactly(Map.entry(cid(1), "one"));
        assertThat(heard.pins()).containsExactly(peer.pins().get(cid(1)).orElseThrow());
        await(log(peer, pin(1, "changed")));
        assertThat(names(peer)).containsExactly(Map.entry(cid(1), "changed"));
        await(peer.consensus().logUnpin(pin(1, "")));
        assertThat(names(peer)).isEmpty();
        assertThat(peer.pins().size()).isZero();

        assertThat(heard.events()).containsExactly("+one", "+changed", "-changed");
    }

    @Test
    void anUnpinOfWhatIsNotThereIsDoneAndNotHeardOf() {
        Heard heard = new Heard();
        Member peer = started("a", heard);

        await(peer.consensus().logUnpin(pin(1, "")));

        assertThat(heard.events()).isEmpty();
    }

    @Test
    void whatIsAcknowledgedIsThereAfterARestart() {
        Member peer = started("a");
        List<CompletableFuture<Void>> writes = IntStream.range(0, 100)
                .mapToObj(i -> log(peer, pin(i, "n" + i)))
                .toList();
        writes.forEach(Stages::await);
        await(peer.consensus().logUnpin(pin(0, "")));
        Map<Cid, String> before = names(peer);
        stop(peer);

        Member again = started("a");

        assertThat(before).hasSize(99);
        assertThat(names(again)).isEqualTo(before);
        assertThat(again.pins().size()).isEqualTo(99);
    }

    @Test
    void changesOfOnePinCountInTheOrderInWhichTheyWereAskedFor() {
        Heard heard = new Heard();
        Member peer = started("a", heard);
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            writes.add(log(peer, pin(1, "n" + i)));
            writes.add(peer.consensus().logUnpin(pin(2, "")).toCompletableFuture());
            writes.add(log(peer, pin(2, "m" + i)));
        }
        writes.add(peer.consensus().logUnpin(pin(2, "")).toCompletableFuture());
        writes.forEach(Stages::await);

        assertThat(names(peer)).containsExactly(Map.entry(cid(1), "n49"));
        assertThat(heard.events()).endsWith("-m49").contains("+n49");
    }

    @Test
    void manyWhoWriteAtOnceLoseNothing() {
        Heard heard = new Heard();
        Member peer = started("a", heard);
        List<CompletionStage<?>> writers = new ArrayList<>();
        for (int writer = 0; writer < 8; writer++) {
            IntStream numbers = IntStream.range(writer * 50, writer * 50 + 50);
            writers.add(inThread(() -> numbers.forEach(number -> await(log(peer, pin(number, "n"))))));
        }
        writers.forEach(Stages::await);

        assertThat(names(peer)).hasSize(400);
        assertThat(peer.pins().size()).isEqualTo(400);
        assertThat(heard.events()).hasSize(400);
    }

    @Test
    void anAnswerThatTakesLongDoesNotHoldUpWhatIsAgreedOn() {
        Member peer = started("a");
        CompletableFuture<Boolean> answering = new CompletableFuture<>();
        CompletableFuture<Boolean> enough = new CompletableFuture<>();
        // in a thread of its own: an answer that is there already is given on the thread that asks for it
        CompletionStage<?> slow = inThread(() -> log(peer, pin(1, "one")).thenRun(() -> {
            answering.complete(true);
            await(enough);
        }));
        await(answering);
        try {
            log(peer, pin(2, "two"));
            awaitPins(peer, 2);
        } finally {
            enough.complete(true);
        }
        await(slow);
    }

    @Test
    void aListenerThatFailsDisturbsNobody() {
        Heard heard = new Heard();
        Member peer = started(
                "a",
                new PinsetListener() {
                    @Override
                    public void pinned(Pin pin) {
                        throw new IllegalStateException("meant to fail");
                    }

                    @Override
                    public void unpinned(Pin pin) {
                        throw new IllegalStateException("meant to fail");
                    }
                },
                heard);

        await(log(peer, pin(1, "one")));
        await(peer.consensus().logUnpin(pin(1, "")));

        assertThat(heard.events()).containsExactly("+one", "-one");
    }

    @Test
    void twoPeersEndWithOnePinSetAndBothHearOfAllOfIt() {
        Heard heardByOne = new Heard();
        Heard heardByTwo = new Heard();
        Member one = started("a", heardByOne);
        await(log(one, pin(0, "before")));
        Member two = started("b", heardByTwo);

        await(log(one, pin(1, "one")));
        await(log(two, pin(2, "two")));

        awaitPins(one, 3);
        awaitPins(two, 3);
        assertThat(names(one)).isEqualTo(names(two));
        for (Heard heard : List.of(heardByOne, heardByTwo)) {
            awaitUntil("all changes heard", () -> heard.events().size() >= 3);
            assertThat(heard.events()).containsExactlyInAnyOrder("+before", "+one", "+two");
        }
    }

    @Test
    void thisPeerIsAMemberAndALeaderIsOneToo() {
        Member peer = started("a");

        assertThat(peer.consensus().peers()).contains(peer.id()).isSorted();
        peer.consensus()
                .leader()
                .ifPresent(leader -> assertThat(peer.consensus().peers()).contains(leader));
    }

    /** Protected for a stand-in that cannot be stopped in an orderly way. */
    @Test
    protected void whatCannotBeWrittenAnyMoreIsRefused() {
        Member peer = started("a");
        stop(peer);

        assertThatThrownBy(() -> log(peer, pin(1, "late")).join())
                .cause()
                .isInstanceOfSatisfying(
                        ClusterException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    }

    private static CompletableFuture<Void> log(Member peer, Pin pin) {
        return peer.consensus().logPin(pin).toCompletableFuture();
    }

    private static Cid cid(int number) {
        return Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {(byte) number, (byte) (number >> 8)}));
    }

    private static Pin pin(int number, String name) {
        return Pin.of(
                        cid(number),
                        PinOptions.builder().name(name).replication(-1, -1).build())
                .withTimestamp(CREATED);
    }

    private static Map<Cid, String> names(Member peer) {
        Map<Cid, String> names = new TreeMap<>();
        try (Cursor<Pin> pins = peer.pins().list(null)) {
            for (Pin pin = pins.next(); pin != null; pin = pins.next()) {
                names.put(pin.cid(), pin.options().name());
            }
        }
        return names;
    }

    private static void awaitPins(Member peer, int count) {
        awaitUntil(count + " pins", () -> peer.pins().size() == count);
    }

    /** Writes down what it hears. */
    private static final class Heard implements PinsetListener {
        private final List<String> events = Collections.synchronizedList(new ArrayList<>());
        private final List<Pin> pins = Collections.synchronizedList(new ArrayList<>());

        @Override
        public void pinned(Pin pin) {
            events.add("+" + pin.options().name());
            pins.add(pin);
        }

        @Override
        public void unpinned(Pin pin) {
            events.add("-" + pin.options().name());
        }

        List<String> events() {
            return List.copyOf(events);
        }

        List<Pin> pins() {
            return List.copyOf(pins);
        }
    }
}
