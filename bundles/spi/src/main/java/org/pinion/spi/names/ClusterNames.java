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

import java.time.Duration;
import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;

/** The names that the cluster publishes, such as {@code blog}. Any thread; answers from memory, and never blocks. */
public interface ClusterNames {
    /** What a name points to now; empty if the cluster has no such name, or its first version is not replicated yet. */
    Optional<Target> find(String name);

    /** The options of a name; {@link SiteOptions#OFF} if it has none. */
    default SiteOptions siteOptions(String name) {
        return SiteOptions.OFF;
    }

    /** The options of the name that has this key, also as an alias; empty if the key is not one of the cluster's. */
    default Optional<SiteOptions> siteOptions(PeerId key) {
        return Optional.empty();
    }

    /**
     * The live version of a name.
     *
     * @param ipnsName the name's key as a CID in base36, as it follows {@code /ipns/}
     * @param path {@code /ipfs/} and the CID of the content
     * @param ttl how long a client may cache the path
     */
    record Target(String ipnsName, String path, Duration ttl) {}
}
