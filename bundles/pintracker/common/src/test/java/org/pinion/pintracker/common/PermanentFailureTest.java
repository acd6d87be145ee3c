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
package org.pinion.pintracker.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.PinInfo;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.flow.Cursor;

/** A pin that would only fail the same way again is retried by an operator, not by the tracker. */
class PermanentFailureTest {
    private static final String UNKNOWN = "unknown codec 0x300001: cannot read the links of block x";

    private final TrackerWorld world = new TrackerWorld();
    private final TestTracker tracker = new TestTracker(world);

    private void failWith(String error) {
        world.state.add(everywhere(1));
        world.serve();
        world.ipfs.pinning.get(cid(1)).completeExceptionally(new ClusterException(ErrorCode.INTERNAL, error));
        world.ipfs.holds = false;
    }

    private PeerPinStatus status() {
        return tracker.status(cid(1)).toCompletableFuture().join().status();
    }

    private static boolean retriesAny(Cursor<PinInfo> recovered) {
        try (recovered) {
            return recovered.next() != null;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                UNKNOWN,
                "malformed block x: bad dag-json at byte 0",
                "pin: could not choose a decoder: no decoder registered for multicodec code 114 (0x72)"
            })
    void thePinFailsOnceUntilItIsRecovered(String error) {
        failWith(error);

        world.executors.advance(Duration.ofHours(3));
        tracker.nodeCame();
        world.executors.advance(Duration.ofMinutes(1));
        assertThat(retriesAny(tracker.recoverRetryable())).isFalse();
        assertThat(world.ipfs.order).hasSize(1);
        assertThat(status().status()).isEqualTo(TrackerStatus.PIN_ERROR);
        assertThat(status().error()).endsWith(error);

        tracker.recover(cid(1)).toCompletableFuture().join();
        assertThat(status().status()).isEqualTo(TrackerStatus.PINNED);
    }

    @Test
    void anOperatorsRecoveryOfAllPinsRetriesIt() {
        failWith(UNKNOWN);
        assertThat(retriesAny(tracker.recoverAll())).isTrue();
        assertThat(status().status()).isEqualTo(TrackerStatus.PINNED);
    }

    @Test
    void thePeriodicRecoveryRetriesItOnceTheCodecIsThere() {
        failWith(UNKNOWN.replace("0x300001", "0x129"));
        assertThat(retriesAny(tracker.recoverRetryable())).isTrue();
        assertThat(status().status()).isEqualTo(TrackerStatus.PINNED);
    }
}
