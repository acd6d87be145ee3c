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
package org.pinion.api.gateway;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.multiformats.Cid;

/** Repeats an access check while a download reads its blocks, so that the download ends with its permission. For one thread. */
final class RecheckedBlocks implements BlockSource {
    private static final long INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

    private final BlockSource source;
    private final Runnable check;
    private final LongSupplier nanoTime;
    private long checkedNanos;

    /** {@code check} has just passed, and throws once access has ended. */
    RecheckedBlocks(BlockSource source, Runnable check, LongSupplier nanoTime) {
        this.source = source;
        this.check = check;
        this.nanoTime = nanoTime;
        checkedNanos = nanoTime.getAsLong();
    }

    @Override
    public byte[] get(Cid cid) throws IOException {
        // The check follows the read, which may have waited for a long time.
        byte[] data = source.get(cid);
        long now = nanoTime.getAsLong();
        if (now - checkedNanos >= INTERVAL_NANOS) {
            check.run();
            checkedNanos = now;
        }
        return data;
    }
}
