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
package org.pinion.monitor.pubsubmon;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;

/** Metrics live as long as their senders mean, whatever the senders' clocks say. */
class SenderClocksTest {
    private static final long START = Metric.unixNanos(Instant.parse("2026-01-01T00:00:00Z"));
    private static final PeerId PEER =
            PeerId.ofBytes(Multihash.identity(new byte[] {1}).bytes());

    private final SenderClocks clocks = new SenderClocks();

    @ParameterizedTest
    @ValueSource(longs = {0, 3600, -3600, 20, -20, 20_000_000})
    void peerOfOursSaysWhenItSentAMetric(long ahead) {
        for (int second = 0; second < 60; second += 15) {
            Metric here = arrive("ping", second, ahead, 30, true);
            assertThat(lifetime(here, second)).isEqualTo(30);
        }
        assertThat(clocks.apart())
                .isEqualTo(ahead == 0 ? java.util.Map.of() : java.util.Map.of(PEER, Duration.ofSeconds(ahead)));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3600, -3600, 20, -20})
    void clockOfAPeerOfAnotherMakeIsFoundOutFromItsPings(long ahead) {
        for (int second = 0; second < 300; second += 15) {
            Metric ping = arrive("ping", second, ahead, 30, false);
            // never dead before the next ping is due, and never alive much longer than it should
            assertThat(lifetime(ping, second)).isBetween(second < 60 ? 20L : 30L, second < 60 ? 60L : 30L);
            Metric space = arrive("freespace", second, ahead, 120, false);
            if (second >= 60) {
                assertThat(lifetime(space, second)).isEqualTo(120);
            }
        }
        assertThat(clocks.apart().getOrDefault(PEER, Duration.ZERO)).isEqualTo(Duration.ofSeconds(ahead));
    }

    @Test
    void lostPingsAndPingsOutOfTurnChangeNothing() {
        for (int second : new int[] {0, 1, 15, 30, 45, 60, 75, 500, 515, 530, 531, 545}) {
            long lifetime = lifetime(arrive("ping", second, 3600, 30, false), second);
            if (second >= 60) {
                assertThat(lifetime).as("ping at %d s", second).isEqualTo(30);
            }
        }
    }

    @Test
    void clockThatWasSetRightIsNotApartForLong() {
        for (int second = 0; second < 300; second += 15) {
            arrive("ping", second, second < 150 ? 3600 : 0, 30, true);
        }
        assertThat(clocks.apart()).isEmpty();
    }

    @Test
    void oneMetricThatWasLongOnItsWayMakesNoClockWrong() {
        for (int second = 0; second < 300; second += 15) {
            arrive("ping", second, second == 0 ? -16 : 0, 30, true);
            assertThat(clocks.apart()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void metricsThatWereHeldUpTogetherMakeNoClockWrong(int heldUpAt) {
        for (int second = 0; second < 120; second += 15) {
            for (int metric = 0; metric < 6; metric++) {
                arrive("metric" + metric, second, second == heldUpAt ? -9 : 0, 30, true);
                assertThat(clocks.apart()).isEmpty();
            }
        }
    }

    /** Else pins would expire too soon at a peer whose own clock is ahead. */
    @Test
    void clockThatIsFarBehindIsKnownFromTheFirstMetrics() {
        for (int metric = 0; metric < 3; metric++) {
            arrive("metric" + metric, 0, -3600, 30, true);
        }
        assertThat(clocks.apart()).containsEntry(PEER, Duration.ofHours(-1));
    }

    @Test
    void absurdTimesDoNotOverflow() {
        for (long odd : new long[] {Long.MIN_VALUE, -1, 0, 1, Long.MAX_VALUE}) {
            for (long sent : new long[] {Long.MIN_VALUE, 0, 1, Long.MAX_VALUE}) {
                Metric here = clocks.local(new Metric("ping", PEER, "", odd, true, 0, false, sent), START);
                assertThat(here.expireUnixNanos())
                        .isBetween(START - 1, START + Duration.ofDays(366).toNanos());
            }
        }
    }

    private Metric arrive(String name, long second, long ahead, long lifetime, boolean ours) {
        long sent = START + Duration.ofSeconds(second + ahead).toNanos();
        Metric metric = new Metric(
                name, PEER, "", sent + Duration.ofSeconds(lifetime).toNanos(), true, 0, false, ours ? sent : 0);
        return clocks.local(metric, START + Duration.ofSeconds(second).toNanos());
    }

    private static long lifetime(Metric here, long second) {
        return Duration.ofNanos(here.expireUnixNanos() - START).toSeconds() - second;
    }
}
