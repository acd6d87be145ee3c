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

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/**
 * One line of a {@code _redirects} file.
 *
 * @param to a URL or an absolute path, percent-encoded, with placeholders
 */
record RedirectRule(long line, RulePattern from, String to, int status, boolean isForced) {
    private static final Pattern PLACEHOLDER = Pattern.compile(":\\w+");

    /** A rule can repeat a placeholder thousands of times, and a response's headers are limited. */
    private static final int MAX_TARGET_CHARS = 4096;

    /** The target as it is written. */
    RedirectRules.Match unexpanded() {
        return new RedirectRules.Match(to, status, isForced);
    }

    boolean hasFixedTarget() {
        return !PLACEHOLDER.matcher(to).find();
    }

    /** Null if the URL, whose names are given, does not match. */
    RedirectRules.@Nullable Match apply(SiteUrl url, List<String> names) {
        Map<String, String> values = from.match(url, names);
        if (values == null) {
            return null;
        }
        boolean passesQuery = from.parameters().isEmpty() && !url.rawQuery().isEmpty();
        String target = expand(values);
        return new RedirectRules.Match(passesQuery ? withQuery(target, url.rawQuery()) : target, status, isForced);
    }

    private String expand(Map<String, String> values) {
        StringBuilder target = new StringBuilder();
        Matcher found = PLACEHOLDER.matcher(to);
        while (target.length() <= MAX_TARGET_CHARS && found.find()) {
            String value = values.getOrDefault(found.group(), found.group());
            if (value.startsWith("/") && to.startsWith("/", found.start() - 1)) {
                value = value.substring(1);
            }
            // The request's trailing slash belongs only at the end of the target's path.
            if (value.endsWith("/") && found.end() < to.length() && "?#".indexOf(to.charAt(found.end())) < 0) {
                value = value.substring(0, value.length() - 1);
            }
            found.appendReplacement(target, Matcher.quoteReplacement(value));
        }
        if (found.appendTail(target).length() > MAX_TARGET_CHARS) {
            throw new HttpStatusException(
                    414, "a rule of " + RedirectRules.FILE + " leads to more than " + MAX_TARGET_CHARS + " characters");
        }
        // An empty splat must not turn a path into the URL of another host.
        return to.startsWith("//") ? target.toString() : target.toString().replaceFirst("^/+", "/");
    }

    /** The request's parameters replace the target's of the same name. */
    private static String withQuery(String target, String rawQuery) {
        String[] withFragment = target.split("#", 2);
        String[] withQuery = withFragment[0].split("\\?", 2);
        List<String> given = List.of(rawQuery.split("&", -1));
        Set<String> names = given.stream().map(RedirectRule::name).collect(Collectors.toSet());
        Stream<String> own = withQuery.length == 1 ? Stream.empty() : Stream.of(withQuery[1].split("&", -1));
        return Stream.concat(own.filter(pair -> !names.contains(name(pair))), given.stream())
                .collect(Collectors.joining(
                        "&", withQuery[0] + "?", withFragment.length == 1 ? "" : "#" + withFragment[1]));
    }

    private static String name(String pair) {
        return pair.split("=", 2)[0];
    }
}
