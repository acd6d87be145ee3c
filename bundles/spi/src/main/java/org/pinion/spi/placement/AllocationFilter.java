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
package org.pinion.spi.placement;

import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Registered as a service, it keeps new copies from a peer, for example from one that is draining or nearly full. The copies
 * that the peer has still count. Any thread; must not block, because it is called for every pin.
 */
@FunctionalInterface
public interface AllocationFilter {
    /**
     * Why a peer gets no new copy, as words that follow its name, such as "is draining"; empty if it may get one.
     *
     * @param bytes the size of the copy; 0 if it is unknown
     */
    Optional<String> refusal(PeerId peer, long bytes);
}
