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
package org.pinion.common.http;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Compares the entity tags in a conditional header with that of the content. It also accepts tags without quotes, as Amazon
 * S3 does and its clients expect. Join repeated header lines with commas. Pure.
 *
 * @spec RFC 9110 sections 8.8.3, 13.1.1 and 13.1.2
 */
public final class EntityTags {
    private static final String WEAK = "W/";
    private static final Pattern ELEMENT = Pattern.compile("(?:\"[^\"]*+\"?+|[^,\"]++)++");

    private EntityTags() {}

    /** The comparison of {@code If-Match}: whether the header has {@code *}, or lists the tag without {@code W/}. */
    public static boolean matchesStrongly(String header, String tagWithoutQuotes) {
        return matches(header, tagWithoutQuotes, false);
    }

    /** The comparison of {@code If-None-Match}: whether the header has {@code *}, or lists the tag with or without {@code W/}. */
    public static boolean matchesWeakly(String header, String tagWithoutQuotes) {
        return matches(header, tagWithoutQuotes, true);
    }

    /** Whether a tag begins with {@code W/}. */
    public static boolean isWeak(String tag) {
        return tag.trim().startsWith(WEAK);
    }

    /** A single tag without its quotes and without {@code W/}. */
    public static String unquote(String tag) {
        String text = tag.trim().substring(isWeak(tag) ? WEAK.length() : 0);
        return text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"")
                ? text.substring(1, text.length() - 1)
                : text;
    }

    /** The elements of a list as they are written, without the empty ones. A comma between quotes belongs to its tag. */
    public static List<String> split(String header) {
        return ELEMENT.matcher(header)
                .results()
                .map(tag -> tag.group().trim())
                .filter(tag -> !tag.isEmpty())
                .toList();
    }

    private static boolean matches(String header, String wanted, boolean acceptsWeak) {
        for (String tag : split(header)) {
            if (tag.equals("*")
                    || ((acceptsWeak || !isWeak(tag)) && unquote(tag).equals(wanted))) {
                return true;
            }
        }
        return false;
    }
}
