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

import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.dag.path.IpfsPath;

/**
 * Resolves IPNS names and DNSLink domains to paths. It reads no blocks. Any thread; never blocks. A name that is
 * cached or is one of the {@link LocalNames} gives a completed future.
 *
 * <p>The futures fail with a {@link org.pinion.spi.ClusterException}: {@code BAD_REQUEST} for text that is neither an
 * IPNS name nor a domain, {@code NOT_FOUND} if there is no valid record or DNSLink, {@code TIMEOUT} or {@code
 * UNAVAILABLE} if the network or DNS gave no answer, and {@code INTERNAL} for several DNSLinks, a value that is not a
 * path, a loop, or a chain of more than {@value #MAX_DEPTH} names.
 */
public interface NameResolver {
    /** The maximum number of names in a chain, as in Kubo. */
    int MAX_DEPTH = 32;

    /**
     * Follows names until the path starts with a CID, using the cache.
     *
     * @param path any path; one that is not in {@code /ipns/} is returned as it is
     */
    default CompletableFuture<ResolvedName> resolve(IpfsPath path) {
        return resolve(path, ResolveOptions.DEFAULT);
    }

    /**
     * Follows names as the options say.
     *
     * @param path any path; one that is not in {@code /ipns/} is returned as it is
     */
    CompletableFuture<ResolvedName> resolve(IpfsPath path, ResolveOptions options);
}
