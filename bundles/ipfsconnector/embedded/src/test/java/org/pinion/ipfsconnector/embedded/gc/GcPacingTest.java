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
package org.pinion.ipfsconnector.embedded.gc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.ipfsconnector.embedded.MemoryStore;
import org.pinion.ipfsconnector.embedded.TestStores;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.ForwardingDatastore;

/** When collections and compactions are put off. */
class GcPacingTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long GB = 1_000_000_000L;

    @Test
    void uselessCollectionsBackOffUpToTenMinutesAndAUsefulOneEndsThat() {
        GcBackoff backoff = new GcBackoff(0);
        List<Long> delays = new ArrayList<>();
        for (int run = 0; run < 8; run++) {
            backoff.ran(0, SECOND, false);
            delays.add(backoff.remaining(GcTrigger.WATERMARK, SECOND).toSeconds());
        }
        assertThat(delays).containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 600L, 600L);
        assertThat(backoff.remaining(GcTrigger.FULL, SECOND)).hasSeconds(4);

        backoff.ran(0, SECOND, true);

        assertThat(backoff.remaining(GcTrigger.WATERMARK, SECOND)).hasSeconds(4);
        assertThat(backoff.remaining(GcTrigger.FULL, SECOND)).isZero();
    }

    @Test
    void smallBlocksAreRewrittenOnlyForMuchGarbageOrATightDisk() {
        assertThat(GcCompaction.isWorthwhile(GB / 100, GB, 5_000_000, 100 * GB)).isFalse();
        assertThat(GcCompaction.isWorthwhile(GB / 5, GB, 5_000_000, 100 * GB)).isTrue();
        assertThat(GcCompaction.isWorthwhile(GB / 100, GB, 5_000_000, GB / 10)).isTrue();
        assertThat(GcCompaction.isWorthwhile(GB, 100 * GB, 400_000, 1000 * GB))
                .as("large blocks are not rewritten")
                .isTrue();
    }

    @Test
    void anIndexThatIsTooLargeToCompactDoesNotKeepTheBlocksFromBeingCompacted() {
        MemoryStore full = new MemoryStore();
        full.availableBytes = 0;
        List<Space> compacted = new ArrayList<>();
        Datastore store = new ForwardingDatastore(full) {
            @Override
            public void compact(Space space) {
                if (space == Space.NODE) {
                    throw new ClusterException(ErrorCode.STORAGE, "disk full");
                }
                compacted.add(space);
            }
        };

        GcCompaction.runIfWorthwhile(TestStores.blocks(store, () -> 0));

        assertThat(compacted).containsExactly(Space.BLOCKS);
    }
}
