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

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.names.SiteOptions;

/**
 * What the root of a request stands for.
 *
 * @param path starts at a CID, and has names if the root is a name that points below a CID
 * @param aliases all paths of that root: the names that were followed, and then {@code path}
 * @param ttl how long the names may be cached; null if the root is a CID
 * @param options null unless the root is one of the cluster's names, or a domain that leads to one
 */
record SiteRoot(
        IpfsPath path,
        List<IpfsPath> aliases,
        @Nullable Duration ttl,
        @Nullable SiteOptions options) {
    private static final String IMMUTABLE = "public, max-age=29030400, immutable";

    /** For generated pages, which change with the gateway's version. */
    private static final String ONE_WEEK = "public, max-age=604800, stale-while-revalidate=2678400";

    SiteRoot {
        aliases = List.copyOf(aliases);
    }

    /** The path of something below the root, as it starts at a CID. */
    IpfsPath below(List<String> names) {
        return path.append(names);
    }

    /** All paths of something below the root. */
    List<IpfsPath> aliasesBelow(List<String> names) {
        return aliases.stream().map(alias -> alias.append(names)).toList();
    }

    /** Refuses something below the root if one of its paths is blocked. */
    void check(Denylist denylist, List<String> names) {
        if (!denylist.isEmpty()) {
            aliases.forEach(alias -> denylist.check(alias.append(names)));
        }
    }

    /** The {@code Cache-Control} of content. */
    String caching() {
        return ttl == null ? IMMUTABLE : "public, max-age=" + ttl.toSeconds();
    }

    /** The {@code Cache-Control} of a generated page. */
    String pageCaching() {
        return ttl == null ? ONE_WEEK : caching();
    }
}
