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
package org.pinion.spi.datastore.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeySearchTest {
    @Test
    void findsTheExactEndOfAnyRange() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            byte[] start = key(random);
            byte[] end = key(random);
            if (Arrays.compareUnsigned(start, end) < 0) {
                assertThat(KeySearch.firstBehind(start, key -> Arrays.compareUnsigned(key, end) < 0))
                        .as("from %s", Arrays.toString(start))
                        .isEqualTo(end);
            }
        }
    }

    @Test
    void aRangeWithoutAnEndHasNoKeyBehindIt() {
        assertThat(KeySearch.firstBehind(new byte[] {7}, key -> true)).isNull();
    }

    private static byte[] key(Random random) {
        byte[] edges = {0, 1, 0x7f, (byte) 0x80, (byte) 0xfe, (byte) 0xff};
        byte[] key = new byte[random.nextInt(6)];
        for (int i = 0; i < key.length; i++) {
            key[i] = edges[random.nextInt(edges.length)];
        }
        return key;
    }
}
