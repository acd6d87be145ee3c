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
package org.pinion.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.peer;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.health.ProblemDebouncer.Change;
import org.pinion.cluster.health.ProblemDebouncer.ProblemKey;
import org.pinion.cluster.heartbeat.AgreedClock;
import org.pinion.cluster.heartbeat.ClockSkew;
import org.pinion.cluster.heartbeat.FullPeers;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.health.Problem;
import org.pinion.spi.monitor.internal.PeerClocks;

/** A peer's problems are reported by the peer itself and by the other members. */
class ProblemsTest {
    private static final ProblemKey FULL = new ProblemKey(SELF, "disk-full");

    private final Fakes fakes = new Fakes();
    private final List<Alert> alerts = new ArrayList<>();
    private final List<Problem> wrong = new ArrayList<>();
    private int pings;
    private final ProblemJob watch = new ProblemJob(fakes.peer, () -> pings++);

    @Test
    void problemIsToldOnceOnceAMinuteAndWhenItIsOver() {
        ProblemDebouncer episodes = new ProblemDebouncer();
        List<String> told = new ArrayList<>();
        for (int second = 0; second < 200; second++) {
            // a short absence of the problem is not reported
            boolean there = second < 130 && second != 70;
            episodes.update(
                            there ? Map.of(FULL, second + " bytes free") : Map.of(),
                            Duration.ofSeconds(second).toNanos())
                    .forEach(change -> told.add(text(change)));
        }
        assertThat(told)
                .containsExactly(
                        "BEGAN 0 bytes free after 0",
                        "LASTS 60 bytes free after 60",
                        "LASTS 120 bytes free after 120",
                        "OVER 129 bytes free after 129");
    }

    private static String text(Change change) {
        return change.step() + " " + change.text() + " after " + change.lasted().toSeconds();
    }

    @Test
    void ownProblemIsAnAlertAndGoesOutWithThePings() {
        fakes.problems.setListener(alerts::add);
        fakes.problems.setSource(() -> wrong);
        fakes.problems.setSource(() -> {
            throw new IllegalStateException("a source that fails hides no other");
        });
        watch.start();
        assertThat(alerts).isEmpty();

        wrong.add(new Problem("disk-full", "0 bytes free", Instant.EPOCH));
        fakes.executors.advance(Duration.ofMinutes(3));
        assertThat(alerts).singleElement().satisfies(alert -> {
            assertThat(alert.metric().name()).isEqualTo("disk-full");
            assertThat(alert.metric().peer()).isEqualTo(SELF);
            assertThat(alert.metric().value()).isEqualTo("0 bytes free");
        });
        assertThat(pings).isEqualTo(1);

        wrong.clear();
        fakes.executors.advance(Duration.ofMinutes(1));
        assertThat(pings).isEqualTo(2);
        assertThat(alerts).hasSize(1);
        wrong.add(new Problem("disk-full", "0 bytes free", Instant.EPOCH));
        fakes.executors.advance(Duration.ofMinutes(1));
        assertThat(alerts).hasSize(2);
    }

    @Test
    void problemOfAnotherPeerIsAnAlertHereAndStandsInItsIdentity() {
        fakes.problems.setListener(alerts::add);
        watch.start();
        PingValue sick =
                PingValue.of("two", new IpfsId(peer(9), List.of(), ""), problems("disk-full", "0 \"bytes\": free"));
        long later = Metric.unixNanos(fakes.executors.clock().instant().plusSeconds(60));
        fakes.monitor.log(new Metric("ping", peer(2), sick.toJson(), later, true, 0, false, 0));
        fakes.executors.advance(ProblemJob.ROUND);
        assertThat(alerts).singleElement().satisfies(alert -> {
            assertThat(alert.metric().name()).isEqualTo("disk-full");
            assertThat(alert.metric().peer()).isEqualTo(peer(2));
        });
        assertThat(new PeerDirectory(fakes.peer).problems(peer(2))).containsExactly("disk-full: 0 \"bytes\": free");
        assertThat(PeerInfo.failed(peer(2), "").withHealth(List.of("a"), "").problems())
                .containsExactly("a");
    }

    @Test
    void peerOfAnotherMakeWithoutFreeSpaceIsFull() {
        fakes.problems.setListener(alerts::add);
        watch.start();
        fakes.monitor.give("freespace", SELF, 0);
        fakes.monitor.give("freespace", peer(2), 0);
        fakes.monitor.give("freespace", peer(3), 1);
        assertThat(new FullPeers(fakes.peer).problems())
                .extracting(Problem::code)
                .containsExactly("disk-full");
        assertThat(new PeerDirectory(fakes.peer).problems(peer(2)))
                .singleElement()
                .asString()
                .startsWith("disk-full: ");
        assertThat(new PeerDirectory(fakes.peer).problems(peer(3))).isEmpty();
        fakes.executors.advance(ProblemJob.ROUND);
        assertThat(alerts).extracting(alert -> alert.metric().peer()).containsExactlyInAnyOrder(SELF, peer(2));
    }

    @Test
    void clocksThatDifferAreNamedAndTheOddOneKnowsThatItIsTheOne() {
        ClockSkew clocks = new ClockSkew(fakes.peer);
        Map<PeerId, Duration> apart = new HashMap<>(Map.of(peer(2), Duration.ofHours(1), peer(9), Duration.ofHours(1)));
        fakes.services.put(PeerClocks.class, () -> apart);
        for (int i = 1; i <= 4; i++) {
            fakes.monitor.give("ping", peer(i), 0);
        }
        assertThat(clocks.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("clocks-apart");
            assertThat(problem.text())
                    .isEqualTo("the clock of " + peer(2)
                            + " is 1h0m0s ahead of that of this peer; synchronize the clocks with NTP");
        });
        assertThat(new PeerDirectory(fakes.peer).problems(peer(2)))
                .singleElement()
                .asString()
                .contains("1h0m0s ahead of");
        assertThat(new AgreedClock(fakes.peer).now().orElseThrow())
                .isEqualTo(fakes.executors.clock().instant());

        apart.clear();
        for (int i = 2; i <= 4; i++) {
            apart.put(peer(i), Duration.ofHours(-1));
        }
        assertThat(clocks.problems().get(0).text())
                .isEqualTo("the clock of this peer is 1h0m0s ahead of most others'; synchronize it with NTP");
        assertThat(new AgreedClock(fakes.peer).now().orElseThrow())
                .isEqualTo(fakes.executors.clock().instant().minusSeconds(3600));
        apart.clear();
        assertThat(clocks.problems()).isEmpty();
    }

    @Test
    void pingsCarryFewAndShortProblems() {
        TreeMap<String, Problem> many = new TreeMap<>();
        Stream.iterate('a', c -> (char) (c + 1))
                .limit(26)
                .forEach(c -> many.putAll(problems("p" + c, "x".repeat(10_000))));
        PingValue sent = PingValue.of("", new IpfsId(null, List.of(), ""), many);
        assertThat(sent.toJson()).hasSizeLessThan(10_000);
        assertThat(PingValue.parse(sent.toJson()).problems()).hasSize(16);
        assertThat(PingValue.parse("{\"problems\":[\"No Code: x\",\"\",\"fine: y\"]}")
                        .problems())
                .containsExactly(Map.entry("fine", "y"));
    }

    private static TreeMap<String, Problem> problems(String code, String text) {
        return new TreeMap<>(Map.of(code, new Problem(code, text, Instant.ofEpochSecond(7))));
    }

    @Test
    void aFullDiskIsOneProblem() {
        fakes.problems.setSource(() -> wrong);
        for (String code :
                List.of("disk-low", "high-water-reached", "ipfs-above-watermark", "disk-full", "no-leader")) {
            wrong.add(new Problem(code, "text", Instant.EPOCH));
        }
        wrong.add(new Problem("audit-unwritable", "cannot write: disk full: 0 bytes are free", Instant.EPOCH));
        assertThat(fakes.problems.byCode()).containsOnlyKeys("disk-full", "no-leader");

        wrong.removeIf(problem -> problem.code().equals("disk-full"));
        assertThat(fakes.problems.byCode()).containsOnlyKeys("high-water-reached", "audit-unwritable", "no-leader");
    }

    @Test
    void aFailedDiskAndItsMissingBlocksAreOneProblem() {
        fakes.problems.setSource(() -> wrong);
        wrong.add(new Problem("ipfs-damaged", "3 pins are affected", Instant.EPOCH));
        wrong.add(new Problem("disk-failed", "/d1 hangs", Instant.EPOCH));

        assertThat(fakes.problems.all())
                .containsExactly(new Problem("disk-failed", "/d1 hangs; 3 pins are affected", Instant.EPOCH));
    }
}
