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

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;

/** An {@link org.pinion.spi.ipfsconnector.IpfsConnector} that also implements this can count the bytes of pins. Any thread; never blocks. */
public interface PinMeter {
    /**
     * Measures the {@link PinSize} of a pin in bytes, from the node's own blocks. It never fetches, and fails if a block is
     * missing. It may read the whole pin, so the caller paces its calls. Cancelling the future stops the work.
     */
    CompletableFuture<Long> measure(Pin pin);

    /** The bytes of the distinct blocks that each running pin has reached so far. */
    Map<Cid, Long> fetchedBytes();
}
