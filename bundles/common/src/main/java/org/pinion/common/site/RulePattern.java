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
package org.pinion.common.site;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The requests to which a redirect rule applies. A segment or a parameter's value that begins with a colon is a placeholder.
 *
 * @param origin in lower case; empty for every host
 * @param splatPrefix what precedes the final {@code *} in the segment after {@code segments}; null without a {@code *}
 */
record RulePattern(
        String origin, List<String> segments, @Nullable String splatPrefix, Map<String, String> parameters) {
    /** Returns the encoded value of each placeholder; null if the URL, whose names are given, does not match. */
    @Nullable
    Map<String, String> match(SiteUrl url, List<String> names) {
        int fixed = segments.size();
        if ((splatPrefix == null ? names.size() != fixed : names.size() < fixed) || !matchesOrigin(url.origin())) {
            return null;
        }
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < fixed; i++) {
            if (!bind(segments.get(i), names.get(i), values)) {
                return null;
            }
        }
        for (Map.Entry<String, String> parameter : parameters.entrySet()) {
            String given = url.parameter(parameter.getKey());
            if (given == null || !bind(parameter.getValue(), given, values)) {
                return null;
            }
        }
        if (splatPrefix != null) {
            String rest = names.stream().skip(fixed).map(UrlText::encode).collect(Collectors.joining("/"));
            String prefix = UrlText.encode(splatPrefix);
            if (!rest.startsWith(prefix)) {
                return null;
            }
            values.put(
                    ":splat",
                    rest.substring(prefix.length())
                            + (!rest.isEmpty() && url.path().endsWith("/") ? "/" : ""));
        }
        return values;
    }

    /** Netlify redirects HTTP to HTTPS by itself, so its rules for HTTPS are meant for both. A rule without a port takes any. */
    private boolean matchesOrigin(String requested) {
        return origin.isEmpty()
                || (requested + ":").startsWith(origin + ":")
                || (requested.replace("http://", "https://") + ":").startsWith(origin + ":");
    }

    private static boolean bind(String pattern, String given, Map<String, String> values) {
        if (pattern.startsWith(":")) {
            values.put(pattern, UrlText.encode(given));
            return true;
        }
        return pattern.equals(given);
    }
}
