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

import java.util.List;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/**
 * The content path of a gateway request, such as {@code /ipfs/<cid>/name/name}.
 *
 * @param text the normalized path, with its trailing slash if it has one
 * @param parsed the same, with an inlined DNSLink name replaced by its domain
 */
record GatewayPath(String text, IpfsPath parsed) {
    /**
     * Parses a decoded path, with failures as HTTP statuses. Dot segments and slashes that were percent-encoded are resolved
     * here, but never across the root: the URL would then show one root and deliver another.
     */
    static GatewayPath of(Mount mount, String requestPath) {
        String decoded = mount.root() + requestPath;
        if (!(decoded + "/").startsWith(IpfsPath.Namespace.IPFS.prefix())
                && !(decoded + "/").startsWith(IpfsPath.Namespace.IPNS.prefix())) {
            throw new HttpStatusException(404, "404 page not found");
        }
        String text = IpfsPath.normalize(decoded);
        try {
            IpfsPath given = IpfsPath.parse(decoded);
            String root = given.namespace().prefix() + given.rootText() + "/";
            if (!(decoded + "/").startsWith(root)) {
                throw invalid(decoded, "path does not have enough components");
            }
            if (!(text + "/").startsWith(root)) {
                throw invalid(
                        decoded,
                        "\"..\" leads above the " + (given.namespace() == IpfsPath.Namespace.IPNS ? "name" : "CID"));
            }
            IpfsPath path = text.equals(decoded) ? given : IpfsPath.parse(text);
            return new GatewayPath(text, mount.site().isEmpty() ? withDomain(path) : path);
        } catch (InvalidPathException e) {
            throw new HttpStatusException(400, String.valueOf(e.getMessage()));
        }
    }

    private static IpfsPath withDomain(IpfsPath path) {
        if (path.namespace() != IpfsPath.Namespace.IPNS || SubdomainLabels.key(path.rootText()) != null) {
            return path;
        }
        return IpfsPath.parse(path.namespace().prefix() + SubdomainLabels.domain(path.rootText()))
                .append(path.names());
    }

    private static HttpStatusException invalid(String path, String reason) {
        return new HttpStatusException(400, "invalid path \"" + path + "\": " + reason);
    }

    List<String> names() {
        return parsed.names();
    }
}
