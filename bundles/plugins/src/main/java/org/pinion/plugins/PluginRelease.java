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
package org.pinion.plugins;

import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;

/**
 * What a peer installs.
 *
 * @param extension {@code jar} or {@code kar}
 * @param settings the sealed {@link PluginSettings} in base64; empty if there are none
 * @param tags a peer is selected if it has all of them
 */
record PluginRelease(Cid cid, String extension, String version, String settings, Map<String, String> tags) {
    PluginRelease {
        if (!List.of("jar", "kar").contains(extension)) {
            throw new IllegalArgumentException("a plugin is a jar or a kar");
        }
    }
}
