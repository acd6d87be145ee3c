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
package org.pinion.ipld.multiformats;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;

/** BouncyCastle's jar is signed, and verifying it would slow down every command that hashes something. */
class HashesWithoutBouncyCastleTest {
    @Test
    void theHashFunctionsOfTheJdkLoadNoClassOfBouncyCastle() throws Exception {
        URL[] ours = {Hashes.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader alone = new URLClassLoader(ours, ClassLoader.getPlatformClassLoader())) {
            Class<?> hashes = alone.loadClass(Hashes.class.getName());

            for (long code : new long[] {Multihash.SHA2_256, Multihash.SHA2_512}) {
                assertThat(hashes.getMethod("sum", long.class, byte[].class).invoke(null, code, new byte[1]))
                        .isNotNull();
            }
        }
    }
}
