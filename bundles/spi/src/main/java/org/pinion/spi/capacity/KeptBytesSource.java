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
package org.pinion.spi.capacity;

import java.util.List;

/**
 * Registered as a service by everything that protects content from garbage collection although the pin set does not ask for it on this
 * peer. {@code ipfs kept} and {@code ipfs gc} list what all sources report. A source is called only then, so it needs no counters.
 */
@FunctionalInterface
public interface KeptBytesSource {
    /**
     * Counts what is kept now, with one entry for each kind that is not empty. Any thread; may block for a few seconds.
     *
     * @throws org.pinion.spi.ClusterException if it cannot tell, which is listed as unknown
     */
    List<KeptBytes> kept();
}
