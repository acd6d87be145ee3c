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

import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.toolkit.internal.ShareLinks;

/**
 * What the path {@code /} of a request's host stands for.
 *
 * @param root the content path that precedes the request's path, such as {@code /ipfs/CID}; empty for the path gateway
 * @param links the start of a link to other content, such as {@code //example.org}; null if the host has no such URLs
 * @param site the host and port of a site that has a domain of its own; empty otherwise
 * @param label the label of a share link, below which the request's path begins; empty otherwise
 */
record Mount(String root, @Nullable String links, String site, String label) {
    /** A host on which the paths begin with {@code /ipfs/} or {@code /ipns/}. */
    static final Mount PATH_GATEWAY = new Mount("", "", "", "");

    /** A subdomain of a gateway, whose host and port are given. */
    static Mount subdomain(String root, String gateway) {
        return new Mount(root, "//" + gateway, "", "");
    }

    /** A site from the settings or from a DNSLink. */
    static Mount site(RequestHost host) {
        return new Mount(IpfsPath.Namespace.IPNS.prefix() + host.name(), null, host.name() + host.port(), "");
    }

    /** The content of a share link. */
    static Mount link(ShareLinks.Grant grant) {
        return new Mount(IpfsPath.Namespace.IPFS.prefix() + grant.cid(), null, "", grant.label());
    }

    /** Whether it is a share link, whose responses must lead nowhere else and must not repeat the URL. */
    boolean isLink() {
        return !label.isEmpty();
    }

    /** Whether the host serves one root only, and so is an origin of its own in a browser. */
    boolean isIsolated() {
        return !root.isEmpty() && !isLink();
    }
}
