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
package org.pinion.config.policy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.schema.EnvironmentReader;
import org.pinion.spi.config.internal.PolicyEntry;

/** The copy of the policy that is in force from a start until the records are open. Like service.json, it may hold secrets. */
public final class PolicyCache {
    private PolicyCache() {}

    public static Path file(Path folder) {
        return PeerPaths.own(folder).resolve("policy.json");
    }

    /** Reads the copy. One that cannot be read counts as empty, with a warning in {@code notes}. */
    public static PolicyLayer read(Path folder, List<String> notes) {
        if (!Files.exists(file(folder))) {
            return PolicyLayer.NONE;
        }
        try {
            Map<String, PolicyEntry> entries = new HashMap<>();
            JsonTree.parseObject(Files.readString(file(folder)))
                    .forEach((name, json) -> entries.put(name, entry(json)));
            return new PolicyLayer(entries, Map.of());
        } catch (IOException | IllegalArgumentException mayQuoteASecret) {
            notes.add(
                    EnvironmentReader.WARNING + file(folder)
                            + " is damaged or unreadable; service.json applies until the peer has read the cluster policy from its records");
            return PolicyLayer.NONE;
        }
    }

    private static PolicyEntry entry(@Nullable Object json) {
        if (json instanceof Map<?, ?> entry
                && entry.get("section") instanceof String section
                && entry.get("values") instanceof Map<?, ?> values
                && entry.get("secrets") instanceof Map<?, ?> secrets) {
            return new PolicyEntry(section, texts(values), texts(secrets));
        }
        throw new IllegalArgumentException("not an entry");
    }

    private static Map<String, String> texts(Map<?, ?> json) {
        Map<String, String> texts = new HashMap<>();
        json.forEach((path, text) -> texts.put(String.valueOf(path), String.valueOf(text)));
        return texts;
    }

    /** Makes the file hold these entries. Without any, there is no file. */
    public static void write(Path folder, Map<String, PolicyEntry> entries) throws IOException {
        if (entries.isEmpty()) {
            Files.deleteIfExists(file(folder));
        } else if (!read(folder, new ArrayList<>()).entries().equals(entries)) {
            Map<String, Object> json = new TreeMap<>();
            entries.forEach((name, entry) -> json.put(
                    name, Map.of("section", entry.section(), "values", entry.values(), "secrets", entry.secrets())));
            PrivateFiles.createFolder(PeerPaths.own(folder));
            PrivateFiles.writeAtomically(file(folder), JsonTree.pretty(json, 2));
        }
    }
}
