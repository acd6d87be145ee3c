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
package org.pinion.spi.config.internal;

import java.util.Collections;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The part of the cluster policy that is replaced as a whole: one key, the keys that depend on each other, or an optional section.
 *
 * @param section for example {@code maintenance.trash}
 * @param values JSON texts by the key's path in the section
 * @param secrets the same for the secret keys
 */
public record PolicyEntry(String section, Map<String, String> values, Map<String, String> secrets) {
    /** Copies and sorts the maps. */
    public PolicyEntry {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
        secrets = Collections.unmodifiableMap(new TreeMap<>(secrets));
    }

    /** Whether it sets nothing, which stands for a removal. */
    public boolean isEmpty() {
        return values.isEmpty() && secrets.isEmpty();
    }

    /** The keys with their values; secrets are {@code ***}. */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ");
        values.forEach((path, value) -> text.add(section + "." + path + " = " + value));
        secrets.keySet().forEach(path -> text.add(section + "." + path + " = ***"));
        return text.toString();
    }
}
