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
package org.pinion.libp2p.bitswap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SpareArraysTest {
    private static final int MEGABYTE = 1 << 20;

    private final SpareArrays arrays = new SpareArrays();

    @Test
    void anArrayServesOneLaterMessageOfItsLength() {
        byte[] used = arrays.take(MEGABYTE);
        arrays.give(used);

        assertThat(arrays.take(MEGABYTE - 1)).hasSize(MEGABYTE - 1);
        assertThat(arrays.take(MEGABYTE)).isSameAs(used);
        assertThat(arrays.take(MEGABYTE)).isNotSameAs(used);
    }

    @Test
    void fourMegabytesAreKeptAtMost() {
        List<byte[]> used =
                Stream.generate(() -> arrays.take(MEGABYTE)).limit(9).toList();
        used.forEach(arrays::give);

        assertThat(Stream.generate(() -> arrays.take(MEGABYTE))
                        .limit(9)
                        .filter(used::contains)
                        .count())
                .isEqualTo(4);
    }
}
