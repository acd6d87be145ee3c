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
package org.pinion.config;

import java.util.Map;
import java.util.TreeMap;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;

/** Sections of service.json as components receive them, for the tests of those components. */
public final class TestSection {
    private TestSection() {}

    /** The properties of a component whose section, for example {@code informer.disk}, has only defaults. */
    public static Map<String, Object> of(String label) {
        Section section = Schema.get(label);
        return ActiveSection.of(section, section.defaults()).properties();
    }

    /** The same with some properties changed, for example {@code metric.ttl}. */
    public static Map<String, Object> of(String label, Map<String, ?> changes) {
        Map<String, Object> properties = new TreeMap<>(of(label));
        properties.putAll(changes);
        return properties;
    }
}
