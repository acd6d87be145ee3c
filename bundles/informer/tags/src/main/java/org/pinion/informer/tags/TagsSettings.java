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
package org.pinion.informer.tags;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pinion.json.PlainJson;
import org.pinion.spi.config.SectionValues;

/**
 * The section {@code informer.tags}.
 *
 * @param metricTtl how long a measurement is valid
 * @param tags values by key, sorted; may be empty
 */
record TagsSettings(Duration metricTtl, SortedMap<String, String> tags) {

    TagsSettings {
        tags = Collections.unmodifiableSortedMap(new TreeMap<>(tags));
    }

    /** Reads the component's properties; a peer without tags has no {@code tags} there. */
    static TagsSettings of(Map<String, Object> properties) {
        Object tags = properties.get("tags");
        return new TagsSettings(
                SectionValues.of(properties).duration("metric_ttl"),
                tags == null ? Collections.emptySortedMap() : parse(tags.toString()));
    }

    private static SortedMap<String, String> parse(String json) {
        try {
            return PlainJson.strings(PlainJson.readObject(json.getBytes(StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException notJson) {
            throw new IllegalArgumentException("tags.tags is no JSON object of strings: " + json, notJson);
        }
    }
}
