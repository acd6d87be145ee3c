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
package org.pinion.common.features;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Says which optional feature contributes a path of the REST API or a command, without that feature's bundle. Any thread. */
public final class FeatureEndpoints {
    private static final Map<String, List<String>> PREFIXES = FeatureCatalog.read("endpoints.properties");

    private FeatureEndpoints() {}

    /** The feature that serves a path, such as {@code /trash/restore}. */
    public static Optional<String> ofPath(String path) {
        return find(path, "/");
    }

    /** The feature of a command, such as {@code trash ls} or {@code trash-ls}. */
    public static Optional<String> ofCommand(String words) {
        return words.startsWith("/") ? Optional.empty() : find(words.replace(' ', '-'), "-");
    }

    private static Optional<String> find(String name, String separator) {
        return PREFIXES.entrySet().stream()
                .filter(feature -> feature.getValue().stream()
                        .anyMatch(prefix -> (name + separator).startsWith(prefix + separator)))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
