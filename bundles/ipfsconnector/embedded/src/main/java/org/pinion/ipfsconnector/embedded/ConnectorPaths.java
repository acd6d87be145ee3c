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
package org.pinion.ipfsconnector.embedded;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.PathResolver;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.part.Parts;

/** Resolves IPFS paths for the connector, with failures as {@link ClusterException}. */
final class ConnectorPaths {
    private ConnectorPaths() {}

    /** Replaces the name at the start of an {@code /ipns/} path with its value. Any other text is returned as it is. */
    static CompletableFuture<String> withoutName(String path, Parts parts) {
        List<String> segments = IpfsPath.split(path);
        if (!path.startsWith("/") || segments.size() < 2 || !segments.get(0).equals("ipns")) {
            return CompletableFuture.completedFuture(path);
        }
        return parts.of(NameResolver.class)
                .call(resolver -> resolver.resolve(IpfsPath.parse(path)))
                .thenApply(resolved -> resolved.path().toString())
                .toCompletableFuture();
    }

    /**
     * Resolves {@code /ipfs/<cid>/a/b}, {@code /ipld/<cid>}, or a path that starts with the CID.
     *
     * @throws ClusterException {@code BAD_REQUEST}, {@code NOT_FOUND}, or the error of the block source
     */
    static Cid resolve(String path, BlockSource blocks) {
        try {
            return new PathResolver(blocks).resolveLink(IpfsPath.parse(path));
        } catch (InvalidPathException e) {
            throw bad(path, e.cidError().orElse("it does not start with /ipfs/<cid>"), e);
        } catch (NoSuchEntryException e) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "cannot resolve " + path + ": " + e.getMessage(), e);
        } catch (IOException | IllegalArgumentException e) {
            throw bad(path, String.valueOf(e.getMessage()), e);
        }
    }

    private static ClusterException bad(String path, String why, Exception cause) {
        return new ClusterException(ErrorCode.BAD_REQUEST, "invalid path \"" + path + "\": " + why, cause);
    }
}
