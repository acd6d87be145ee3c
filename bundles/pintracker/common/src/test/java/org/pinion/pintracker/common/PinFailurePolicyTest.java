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
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.internal.PinFailurePolicy;

class PinFailurePolicyTest {
    private final TrackerWorld world = new TrackerWorld();
    private final TestTracker tracker = new TestTracker(world);

    private void failAttempt() {
        Objects.requireNonNull(world.ipfs.pinning.get(cid(1)))
                .completeExceptionally(new ClusterException(ErrorCode.TIMEOUT, "no block"));
        world.executors.advance(Duration.ofHours(3));
    }

    @Test
    void aPolicyEndsTheRetriesWithoutUnpinning() {
        world.services.put(
                PinFailurePolicy.class,
                (pin, error, attempts) -> attempts < 2 ? error : PinErrors.DEADLINE_PASSED + ": " + error);
        world.state.add(everywhere(1));
        world.serve();

        failAttempt();
        failAttempt();

        PeerPinStatus status =
                tracker.status(cid(1)).toCompletableFuture().join().status();
        assertThat(status.status()).isEqualTo(TrackerStatus.PIN_ERROR);
        assertThat(status.error()).isEqualTo("pin deadline passed: no block");
        assertThat(world.ipfs.order).hasSize(2);
        assertThat(world.ipfs.unpinning).isEmpty();
    }
}
