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
package org.pinion.consensus.raft;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/** Numbered pins, written at peers and waited for. */
final class TestPins {
    static final Duration PATIENCE = Duration.ofSeconds(40);

    /** Ratis purges only whole segments, and no fewer than 1,024 entries. */
    static final int PURGING_PINS = 1100;

    private TestPins() {}

    /** Writes the first {@link #PURGING_PINS} pins, after which a member that was away needs a snapshot. */
    static void pinUntilTheLogIsPurged(TestPeer leader) {
        for (int number = 0; number < PURGING_PINS; number++) {
            TestCluster.join(leader.consensus().logPin(large(number)).toCompletableFuture());
        }
    }

    static void pin(TestPeer peer, int number) {
        TestCluster.join(log(peer, number));
    }

    static CompletableFuture<Void> log(TestPeer peer, int number) {
        return peer.consensus().logPin(pinOf(number)).toCompletableFuture();
    }

    static Pin pinOf(int number) {
        return Pin.of(
                cid(number),
                PinOptions.builder().name("n" + number).replication(-1, -1).build());
    }

    static Pin large(int number) {
        return Pin.of(
                cid(number),
                PinOptions.builder()
                        .metadata(Map.of("large", "x".repeat(8000)))
                        .replication(-1, -1)
                        .build());
    }

    static Cid cid(int number) {
        return Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {(byte) number, (byte) (number >> 8)}));
    }

    static void awaitPins(TestPeer peer, long count) {
        Await.until(
                count + " pins",
                PATIENCE,
                () -> peer.pins().size() == count
                        ? ""
                        : "there are " + peer.pins().size(),
                () -> "");
    }
}
