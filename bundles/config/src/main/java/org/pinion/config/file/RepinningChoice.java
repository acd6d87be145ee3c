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

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells an operator's {@code "disable_repinning": true} from the one that IPFS Cluster's {@code init} writes into every file. It is a choice only in
 * a file with the section {@value #SECTION}.
 */
public final class RepinningChoice {
    public static final String SECTION = "maintenance.repair";

    private static final String KEY = "disable_repinning";

    private RepinningChoice() {}

    /** Switches repair on in a document as it was read. Whatever is saved from it later then has the value that is in force. */
    static ConfigDocument asRead(ConfigDocument document) {
        Map<?, ?> cluster = document.section("cluster");
        if (cluster != null
                && document.section(SECTION) == null
                && cluster.entrySet().stream()
                        .anyMatch(entry -> isOff(String.valueOf(entry.getKey()), entry.getValue()))) {
            document.set("cluster", KEY, false);
        }
        return document;
    }

    /** Adds the section to a document in which an operator has just switched repair off. */
    static void afterSet(ConfigDocument document, String label, String path, @Nullable Object value) {
        if (label.equals("cluster") && isOff(path, value) && document.section(SECTION) == null) {
            document.add(SECTION, Map.of());
        }
    }

    private static boolean isOff(String key, @Nullable Object value) {
        return KEY.equalsIgnoreCase(key) && Boolean.TRUE.equals(value);
    }
}
