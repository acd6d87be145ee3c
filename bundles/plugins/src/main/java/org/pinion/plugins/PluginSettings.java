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

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.json.GoJson;
import org.pinion.json.PlainJson;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.Keyring;

/** The settings that come with a plugin, by keys such as {@code informer.load.interval}. Any value may be a secret. */
record PluginSettings(Map<String, String> values) {
    static final PluginSettings NONE = new PluginSettings(Map.of());

    private static final int MAX_BYTES = 8192;
    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)([\\w-]+\\.[\\w-]+\\.[\\w.-]+)=(.*)");

    /** Other numbers stay text, because a parser would change their digits. */
    private static final Pattern JSON_VALUE =
            Pattern.compile("(?s)true|false|-?(0|[1-9]\\d{0,17})(\\.\\d{0,2}[1-9])?|\\[.*]|\\{.*}|\".*\"");

    static PluginSettings parse(List<String> assignments) {
        Map<String, String> values = new TreeMap<>();
        for (String assignment : assignments) {
            Matcher parts = ASSIGNMENT.matcher(assignment);
            if (!parts.matches()) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "--set takes a section, a key and a value, as in api.greeter.salutation=Hello");
            }
            values.put(parts.group(1), parts.group(2));
        }
        return new PluginSettings(values);
    }

    static PluginSettings open(String plugin, String sealed, Part<Sealer> sealer) {
        return sealed.isEmpty()
                ? NONE
                : tryOpen(plugin, sealed, sealer)
                        .orElseThrow(() -> new ClusterException(
                                ErrorCode.UNAVAILABLE,
                                "the settings of " + plugin + " cannot be decrypted without the sealing secret; "
                                        + Keyring.REMEDY));
    }

    static Optional<PluginSettings> tryOpen(String plugin, String sealed, Part<Sealer> sealer) {
        return sealer.get()
                .open(Base64.getDecoder().decode(sealed), context(plugin))
                .map(json -> Documents.fromJson(json, PluginSettings.class));
    }

    String seal(String plugin, Part<Sealer> sealer) {
        byte[] json = Documents.toJson(this);
        if (json.length > MAX_BYTES) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the settings have " + json.length + " bytes, and the limit is " + MAX_BYTES
                            + "; put long values into the plugin, or set them on each peer");
        }
        return values.isEmpty()
                ? ""
                : Base64.getEncoder().encodeToString(sealer.get().seal(json, context(plugin)));
    }

    private static String context(String plugin) {
        return PluginStore.TABLE_NAME + "/" + plugin;
    }

    /** These settings with others in their place. The value {@code null} takes a key out. */
    PluginSettings with(PluginSettings changes) {
        Map<String, String> all = new TreeMap<>(values);
        all.putAll(changes.values);
        all.values().removeIf("null"::equals);
        return new PluginSettings(all);
    }

    /** The keys of one section as a JSON object, so that the component gets them all at once. */
    String asSection() {
        Map<String, Object> section = new LinkedHashMap<>();
        values.forEach((key, value) -> section.put(
                key.substring(sectionOf(key).length() + 1),
                JSON_VALUE.matcher(value).matches() ? new PlainJson.Raw(value) : value));
        return GoJson.text(section, "");
    }

    static String sectionOf(String key) {
        return key.substring(0, key.indexOf('.', key.indexOf('.') + 1));
    }

    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
