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
package org.pinion.common.site;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.IpfsPath;

/**
 * The URL of a request, as redirect rules see it.
 *
 * @param origin the scheme, the host in lower case and an optional port, as in {@code https://example.org}
 * @param path absolute, decoded and without dot segments
 * @param rawQuery percent-encoded and without the question mark; empty if there is none
 */
public record SiteUrl(String origin, String path, String rawQuery) {
    /** The segments of the path. */
    public List<String> names() {
        return IpfsPath.split(path);
    }

    /** The decoded first value of a query parameter; null if it is absent. */
    @Nullable
    String parameter(String name) {
        for (String pair : rawQuery.replace('+', ' ').split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (UrlText.decode(parts[0]).equals(name)) {
                return parts.length == 1 ? "" : UrlText.decode(parts[1]);
            }
        }
        return null;
    }

    /** Whether a redirect to this location would repeat the request. */
    boolean isAt(String location) {
        String own = path + (rawQuery.isEmpty() ? "" : "?" + UrlText.decode(rawQuery));
        String other = UrlText.decode(location.split("#", 2)[0]);
        return other.equals(own) || other.equals(origin + own) || (other + "/").equals(origin + own);
    }
}
