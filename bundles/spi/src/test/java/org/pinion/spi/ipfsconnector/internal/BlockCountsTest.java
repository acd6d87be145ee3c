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
package org.pinion.spi.ipfsconnector.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.Block;
import org.pinion.spi.flow.Cursor;

class BlockCountsTest {
    @Test
    void onlyBlocksThatWereMadeHereSaySoWhenTheyAreCounted() {
        BlocksMadeHere made = new BlocksMadeHere() {
            @Override
            public Block next() {
                return null;
            }

            @Override
            public void close() {}
        };

        assertThat(new BlockCounts().count(made)).isInstanceOf(BlocksMadeHere.class);
        assertThat(new BlockCounts().count(Cursor.empty())).isNotInstanceOf(BlocksMadeHere.class);
    }
}
