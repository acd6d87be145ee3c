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
package org.pinion.datastore.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TuningTest {
    private static final long MIB = 1 << 20;

    @Test
    void theDefaultCacheGrowsWithTheTablesWithinItsBudget() {
        assertThat(Tuning.cacheBytes(Settings.DEFAULT, 0, 1000 * MIB)).isEqualTo(32 * MIB);
        assertThat(Tuning.cacheBytes(Settings.DEFAULT, 10_000 * MIB, 1000 * MIB))
                .isEqualTo(400 * MIB);
        assertThat(Tuning.cacheBytes(Settings.DEFAULT, 10_000 * MIB, 21 * MIB)).isEqualTo(21 * MIB);
    }

    @Test
    void aConfiguredCacheIsKept() {
        Settings configured = Settings.of(Map.of("cache.bytes", 32 * MIB));

        assertThat(Tuning.cacheBytes(configured, 10_000 * MIB, 1000 * MIB)).isEqualTo(32 * MIB);
        assertThat(Tuning.cacheBytes(configured, 0, 21 * MIB)).isEqualTo(32 * MIB);
    }
}
