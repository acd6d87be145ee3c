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
package org.pinion.spi.ipfsnode;

import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The traffic of the node in this process since it started. An optional ability of a {@link NodeNetwork}. Any thread; never
 * blocks.
 */
@ConsumerType
public interface NodeBandwidth {
    /** The bytes of streams by protocol ID, without the overhead of encryption and multiplexing. */
    Map<String, Usage> bandwidth();

    /**
     * The traffic of one protocol.
     *
     * @param inBytes received in total
     * @param outBytes sent in total
     * @param inRate received recently, in bytes per second
     * @param outRate sent recently, in bytes per second
     */
    record Usage(long inBytes, long outBytes, double inRate, double outRate) {}
}
