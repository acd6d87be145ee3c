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
package org.pinion.spi.names;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.pinion.ipld.dag.path.IpfsPath;

/**
 * Reads a small file from IPFS in a program that has no running peer, such as a follower that needs its template. Found
 * by {@code ServiceLoader}. Any thread; blocks.
 */
public interface PathDownloader {
    /**
     * Resolves a path and returns the file at its end, with an IPFS node that runs only during the call.
     *
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if the path is malformed or leads to anything but a file
     *     within the limit; any other code if a later attempt may succeed
     */
    byte[] download(IpfsPath path, Request request);

    /**
     * How to download.
     *
     * @param folder where the node keeps its key, and the resolver the records that it has seen
     * @param node the properties of the section {@code ipfs_connector.embedded}
     * @param resolver the properties of the section {@code names.resolver}
     * @param timeout for the whole download
     */
    record Request(
            Path folder, Map<String, Object> node, Map<String, Object> resolver, int maxBytes, Duration timeout) {
        /** Copies the maps. */
        public Request {
            node = Map.copyOf(node);
            resolver = Map.copyOf(resolver);
        }
    }
}
