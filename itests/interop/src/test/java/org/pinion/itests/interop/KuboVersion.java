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
package org.pinion.itests.interop;

import java.util.stream.Stream;
import org.pinion.itests.testkit.KuboNode;

/** Selects the cases that a Kubo can judge: the embedded node follows the newest one, and tests may run with an older one. */
record KuboVersion(int major, int minor) {
    static KuboVersion of(KuboNode kubo) {
        String[] numbers = kubo.ipfs("version", "--number").split("\\.", -1);
        return new KuboVersion(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
    }

    /** The cases if this is Kubo 0.{@code firstMinor} or later, else none. */
    Stream<String> since(int firstMinor, String... cases) {
        return major > 0 || minor >= firstMinor ? Stream.of(cases) : Stream.empty();
    }
}
