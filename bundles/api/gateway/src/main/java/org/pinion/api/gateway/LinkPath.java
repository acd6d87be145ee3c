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

import org.pinion.spi.http.Exchange;
import org.pinion.toolkit.internal.ShareLinks;

/**
 * The path of a request with a share link: {@code /share/SECRET/LABEL}, and what follows. It is no record, whose text would show the
 * secret.
 */
final class LinkPath {
    final String secret;
    final String label;

    /** Empty, or with a slash at its beginning. */
    final String below;

    /** Splits a decoded path that {@link #matches}. */
    LinkPath(String path) {
        String[] parts = path.substring(ShareLinks.PATH.length()).split("/", 3);
        secret = parts[0];
        label = parts.length > 1 ? parts[1] : "";
        below = parts.length > 2 ? "/" + parts[2] : "";
    }

    /** Whether the link alone decides about a request, on every host. A site keeps the rest of its own {@code /share/}. */
    static boolean matches(Exchange.Request request) {
        return request.path().startsWith(ShareLinks.PATH + ShareLinks.SECRET_PREFIX);
    }
}
