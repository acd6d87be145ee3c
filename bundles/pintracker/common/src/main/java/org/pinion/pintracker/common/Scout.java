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

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.PinProgress;

/**
 * Asks the IPFS node which of the pins that stand in line it has the content of, so that they need not wait for those that
 * nobody has. Only a few questions are under way at once, and where the answer is no, the next one waits for many times as long
 * as that took: a long line of such pins would else keep the node busy, and this peer, while others still arrive. In the
 * tracker's lane.
 */
final class Scout {
    private static final int MOST_QUESTIONS = 8;
    /** All questions together take an eighth of one processor of the node at most. */
    private static final int REST = 63;

    private static final Duration LONGEST_REST = Duration.ofSeconds(1);

    private final Lane lane;
    private final InstantSource clock;
    private final Operations operations;
    private final Supplier<@Nullable IpfsConnector> ipfs;
    private final Runnable found;
    private final BooleanSupplier admitted;
    private int asked;

    /** {@code found} is called when a pin may go first now; {@code admitted} says whether a question may leave, see {@link PinThrottle}. */
    Scout(
            Lane lane,
            InstantSource clock,
            Operations operations,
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

    /** How long the node's pin of a CID has waited for a block; zero for a node that does not tell. */
    static Duration waits(@Nullable IpfsConnector node, Cid cid) {
        return node instanceof PinProgress progress ? progress.waits(cid) : Duration.ZERO;
    }

    /** Asks for those in line that it did not ask for yet. */
    void look() {
        while (asked < MOST_QUESTIONS && ipfs.get() instanceof PinProgress node) {
            Operation next = operations.hasUnseenPin() && admitted.getAsBoolean() ? operations.unseenPin() : null;
            if (next == null) {
                return;
            }
            asked++;
            ask(node, next);
        }
    }

    private void ask(PinProgress node, Operation pin) {
        Instant start = clock.instant();
        CompletableFuture<Boolean> answer;
        try {
            answer = node.hasRoot(pin.cid());
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((here, failure) -> lane.execute(() -> {
            if (failure == null && here) {
                operations.isHere(pin);
                found.run();
                goOn();
                return;
            }
            Duration rest = Duration.between(start, clock.instant()).multipliedBy(REST);
            if (rest.isNegative() || rest.isZero()) {
                goOn();
            } else {
                lane.schedule(rest.compareTo(LONGEST_REST) < 0 ? rest : LONGEST_REST, this::goOn);
            }
        }));
    }

    private void goOn() {
        asked--;
        look();
    }
}
