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
package org.pinion.api.common;

import java.time.Duration;

/** A service that reads blocks from the other peers of the cluster, whether or not their IPFS nodes are connected. Any thread. */
public interface ClusterReads {
    /**
     * Opens the origin of one request. It stores nothing.
     *
     * @param blockTimeout how long a peer may take for one block
     * @param usesNetwork whether nodes outside the cluster are asked for a block that no peer has
     */
    Reader open(Duration blockTimeout, boolean usesNetwork);

    /** The origin of one request. It shares the memory for prefetched blocks with other requests until it is closed. */
    interface Reader extends BlockOrigin, AutoCloseable {
        @Override
        void close();
    }
}
