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
package org.pinion.spi.adder;

import java.util.function.Consumer;
import org.pinion.spi.cluster.internal.PinMerger;

/** An optional ability of an {@link Adder}: it reports the options that adding content again has replaced. */
public interface ReplacingAdder {
    /**
     * An adder for one request.
     *
     * @param pinned gets the result for each root, on the adding thread and before the last line of output
     */
    Adder replacing(Consumer<PinMerger.Result> pinned);
}
