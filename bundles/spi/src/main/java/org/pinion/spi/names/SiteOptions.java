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

/**
 * How the gateway serves a name of the cluster on a host of its own.
 *
 * @param cleanUrls whether {@code /about} serves {@code about.html}
 * @param notFoundPage whether a missing path gets the site's {@code 404.html}, with status 404
 */
public record SiteOptions(boolean cleanUrls, boolean notFoundPage) {
    /** The options of a new name. */
    public static final SiteOptions ON = new SiteOptions(true, true);

    /** The options of a name that has none stored. */
    public static final SiteOptions OFF = new SiteOptions(false, false);
}
