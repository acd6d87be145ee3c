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
package org.pinion.api.gateway;

import java.io.IOException;
import java.util.List;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboCodecs;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.ResolvedPath;
import org.pinion.spi.endpoint.HttpStatusException;

/** The content path of a gateway request, {@code /ipfs/<cid>/name/name}, with failures as HTTP statuses. */
final class GatewayPath {
    private final String text;
    private final IpfsPath path;

    /**
     * Parses a decoded path. Dot segments and slashes that were percent-encoded are resolved here, but never across the CID:
     * the URL would then show one root and deliver another.
     */
    GatewayPath(String decoded) {
        if ((decoded + "/").startsWith(IpfsPath.Namespace.IPNS.prefix())) {
            throw new HttpStatusException(501, EmbeddedNode.NO_IPNS);
        }
        if (!(decoded + "/").startsWith(IpfsPath.Namespace.IPFS.prefix())) {
            throw new HttpStatusException(404, "404 page not found");
        }
        text = IpfsPath.normalize(decoded);
        try {
            String root =
                    IpfsPath.Namespace.IPFS.prefix() + IpfsPath.parse(decoded).rootText() + "/";
            if (!(decoded + "/").startsWith(root)) {
                throw invalid(decoded, "path does not have enough components");
            }
            if (!(text + "/").startsWith(root)) {
                throw invalid(decoded, "\"..\" leads above the CID");
            }
            path = IpfsPath.parse(text);
        } catch (InvalidPathException e) {
            throw new HttpStatusException(400, String.valueOf(e.getMessage()));
        }
    }

    private static HttpStatusException invalid(String path, String reason) {
        return new HttpStatusException(400, "invalid path \"" + path + "\": " + reason);
    }

    ResolvedPath resolve(BlockSource blocks) throws IOException {
        try {
            return KuboCodecs.resolver(blocks).resolve(path);
        } catch (NoSuchEntryException e) {
            throw new HttpStatusException(404, "failed to resolve " + text + ": " + e.getMessage());
        }
    }

    /** The normalized path, with its trailing slash if it has one. */
    String text() {
        return text;
    }

    List<String> names() {
        return path.names();
    }

    /** The last name; empty if the path has none. */
    String lastName() {
        return names().isEmpty() ? "" : names().get(names().size() - 1);
    }
}
