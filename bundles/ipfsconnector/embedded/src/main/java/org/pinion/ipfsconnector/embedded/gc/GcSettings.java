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

import java.time.Duration;
import org.pinion.spi.RepoStat;

/**
 * The settings of garbage collection.
 *
 * @param watermarkPercent the share of the capacity at which a collection starts by itself; 0 for never
 * @param timeout how long one collection may take
 * @param writeTimeout how long a write that does not fit waits for free space
 */
public record GcSettings(int watermarkPercent, Duration timeout, Duration writeTimeout) {
    /** Without a watermark, the rest of the capacity is still reserved for pins. */
    private static final int DEFAULT_CACHE_PERCENT = 85;

    /** The size of all blocks at which a collection starts by itself. */
    long watermarkBytes(RepoStat stat) {
        return watermarkPercent == 0 ? Long.MAX_VALUE : Math.max(1, share(stat, watermarkPercent));
    }

    /** The size of all blocks from which blocks that were only read are no longer stored. */
    long cacheLimitBytes(RepoStat stat) {
        return share(stat, watermarkPercent == 0 ? DEFAULT_CACHE_PERCENT : watermarkPercent);
    }

    static long share(RepoStat stat, int percent) {
        return (long) (stat.storageMaxBytes() / 100.0 * percent);
    }
}
