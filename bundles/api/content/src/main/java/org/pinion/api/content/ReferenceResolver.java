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
package org.pinion.api.content;

import java.io.IOException;
import java.time.Duration;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.RequestDeadline;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.PathResolver;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Caller;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.names.ContentResolver;

/** Resolves references with the cluster's names, and follows their paths through the blocks of any peer. */
final class ReferenceResolver implements ContentResolver {
    private final BlockDownloads downloads;
    private final ContentServices services;

    ReferenceResolver(BlockDownloads downloads) {
        this.downloads = downloads;
        this.services = downloads.services();
    }

    @Override
    public Resolved resolve(String reference, Caller caller) {
        return services.contentNames().resolve(reference, caller);
    }

    @Override
    public Cid cid(String reference, Caller caller) {
        IpfsPath path = resolve(reference, caller).path();
        return path.bareCid().orElseGet(() -> follow(path, caller));
    }

    private Cid follow(IpfsPath given, Caller caller) {
        Duration timeout = ContentRead.DEFAULT_BLOCK_TIMEOUT;
        Reservation memory = downloads.reserveLookup(caller);
        downloads.enter();
        try (memory;
                BlockFetcher blocks = new BlockFetcher(
                        new ClusterBlocks(downloads, timeout, BlockLocation.Node.NETWORK),
                        RequestDeadline.perBlock(timeout, services.executors()))) {
            IpfsPath path = services.allowedPath(given, () -> RequestDeadline.unlimited(services.executors()));
            return new PathResolver(blocks::getWithoutChildren).resolveLink(path);
        } catch (IOException | RuntimeException failure) {
            throw ContentRead.translate(failure);
        } finally {
            downloads.leave();
        }
    }
}
