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
package org.pinion.config.file;

import java.nio.file.Path;

/** The entries of a peer's folder that Pinion has in addition to those of the reference. */
public final class PeerPaths {
    /** A follower's settings for this machine, in the format of service.json. They override the template. */
    public static final String FOLLOWER_OVERRIDES = "local.json";

    private PeerPaths() {}

    /** Returns the subfolder that holds Pinion's own data. */
    public static Path own(Path folder) {
        return folder.resolve("pinion");
    }
}
