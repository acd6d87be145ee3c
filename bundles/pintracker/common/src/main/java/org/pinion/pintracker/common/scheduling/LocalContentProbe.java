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
package org.pinion.pintracker.common.scheduling;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.pintracker.common.queue.TrackerOperation;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.PinProgress;

/**
 * Asks the IPFS node which queued pins it already has the root of, so that they need not wait behind unavailable
 * content. Few probes run at once, and each miss is followed by a pause many times as long as the probe took. Otherwise
 * a long queue would keep the node and this peer busy while new pins arrive. Owned by the tracker's lane.
 */
final class LocalContentProbe {
    private static final int MAX_PROBES = 8;
    /** The pause after a miss, as a multiple of the probe's duration. It limits probes to an eighth of one CPU. */
    private static final int PAUSE_FACTOR = 63;

    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    private final Lane lane;
    private final InstantSource clock;
    private final OperationTable operations;
    private final Supplier<@Nullable IpfsConnector> ipfs;
    private final Runnable found;
    private final BooleanSupplier admitted;
    private int inFlight;

    /**
     * {@code found} is called when a pin was moved to the front; {@code admitted} rate-limits the probes, see
     * {@link org.pinion.pintracker.common.intake.PinThrottle}.
     */
    LocalContentProbe(
            Lane lane,
            InstantSource clock,
            OperationTable operations,
            Supplier<@Nullable IpfsConnector> ipfs,
            Runnable found,
            BooleanSupplier admitted) {
        this.admitted = admitted;
        this.lane = lane;
        this.clock = clock;
        this.operations = operations;
        this.ipfs = ipfs;
        this.found = found;
    }

    /** How long the node's pin of a CID has waited for a block; zero if the node does not report progress. */
    static Duration waits(@Nullable IpfsConnector node, Cid cid) {
        return node instanceof PinProgress progress ? progress.waits(cid) : Duration.ZERO;
    }

    /** Probes the queued pins that have not been probed yet. */
    void probeQueued() {
        while (inFlight < MAX_PROBES && ipfs.get() instanceof PinProgress node) {
            TrackerOperation next =
                    operations.hasUnseenPin() && admitted.getAsBoolean() ? operations.unseenPin() : null;
            if (next == null) {
                return;
            }
            inFlight++;
            ask(node, next);
        }
    }

    private void ask(PinProgress node, TrackerOperation pin) {
        Instant start = clock.instant();
        CompletableFuture<Boolean> answer;
        try {
            answer = node.hasRoot(pin.cid());
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((here, failure) -> lane.execute(() -> {
            if (failure == null && here) {
                operations.promoteLocal(pin);
                found.run();
                probeEnded();
                return;
            }
            Duration rest = Duration.between(start, clock.instant()).multipliedBy(PAUSE_FACTOR);
            if (rest.isNegative() || rest.isZero()) {
                probeEnded();
            } else {
                lane.schedule(rest.compareTo(MAX_PAUSE) < 0 ? rest : MAX_PAUSE, this::probeEnded);
            }
        }));
    }

    private void probeEnded() {
        inFlight--;
        probeQueued();
    }
}
