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
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.ipld.dag.path.IpfsPath;

/** Parses the words of one line of a {@code _redirects} file. A mistake is an {@link IllegalArgumentException}. */
final class RedirectSyntax {
    private static final List<String> STATUSES = List.of("200", "301", "302", "303", "307", "308", "404", "410", "451");
    private static final Pattern URL = Pattern.compile("(https?|ipfs|ipns)://.+");
    private static final Pattern ORIGIN = Pattern.compile("(?i)https?://[a-z0-9_.-]+(:[0-9]+)?(?=/|$)");
    private static final Pattern PARAMETER = Pattern.compile("[^/?=]+=.*");

    /** Neither a status nor a URL. */
    private static final Pattern RELATIVE_PATH = Pattern.compile("(?!\\d+!?$)[\\w.-]+([/?#].*)?");

    private static final String FORM = "a rule must have the form \"from to [status]\"";

    private RedirectSyntax() {}

    static RedirectRule specification(long line, List<String> words) {
        check(words.size() == 2 || words.size() == 3, FORM);
        String status = words.size() == 3 ? words.get(2) : "301";
        check(!status.endsWith("!"), "forced redirects, such as " + status + ", are not supported");
        int code = status(status);
        List<String> from = segments(words.get(0));
        return new RedirectRule(
                line, pattern("", from, words.get(0).endsWith("/*"), Map.of()), target(words.get(1)), code, false);
    }

    static RedirectRule netlify(long line, List<String> wordsAndComment) {
        List<String> words = wordsAndComment.stream()
                .takeWhile(word -> !word.startsWith("#"))
                .toList();
        Map<String, String> parameters = new HashMap<>();
        int next = 1;
        while (next < words.size() && PARAMETER.matcher(words.get(next)).matches()) {
            String[] pair = words.get(next++).split("=", 2);
            parameters.put(UrlText.decode(pair[0]), UrlText.decode(pair[1]));
        }
        check(next < words.size(), FORM);
        String to = words.get(next);
        List<String> rest = words.subList(next + 1, words.size());
        for (String word : rest) {
            check(
                    !word.contains("="),
                    "conditions, such as " + UrlText.escapeUnsafe(word) + ", are not supported; remove the rule");
        }
        check(rest.size() <= 1, FORM);
        String status = rest.isEmpty() ? "301" : rest.get(0);
        RedirectRule rule = new RedirectRule(
                line,
                netlifyPattern(words.get(0), parameters),
                target(RELATIVE_PATH.matcher(to).matches() ? "/" + to : to),
                status(status.replaceFirst("!$", "")),
                status.endsWith("!"));
        check(
                rule.unexpanded().isRedirect() || rule.unexpanded().isLocal(),
                "the gateway does not proxy requests to " + rule.to()
                        + "; redirect with the status 307, or remove the rule");
        check(
                !rule.to().startsWith("/.netlify/"),
                rule.to() + " is a service of Netlify, and the gateway serves only files; remove the rule");
        return rule;
    }

    private static RulePattern netlifyPattern(String from, Map<String, String> parameters) {
        Matcher found = ORIGIN.matcher(from);
        String origin = found.lookingAt() ? found.group().toLowerCase(Locale.ROOT) : "";
        String path = from.substring(origin.length());
        return pattern(
                origin,
                segments(path.isEmpty() || path.equals("*") ? "/" + path : path),
                path.endsWith("*"),
                parameters);
    }

    private static RulePattern pattern(
            String origin, List<String> from, boolean hasSplat, Map<String, String> parameters) {
        if (!hasSplat) {
            return new RulePattern(origin, from, null, Map.copyOf(parameters));
        }
        String last = from.get(from.size() - 1);
        check(!last.startsWith(":"), "a placeholder cannot end with *; write /* and use :splat");
        return new RulePattern(
                origin, from.subList(0, from.size() - 1), last.substring(0, last.length() - 1), Map.copyOf(parameters));
    }

    private static List<String> segments(String from) {
        check(from.startsWith("/"), "\"from\" must be a path that begins with /");
        int star = from.indexOf('*');
        check(star < 0 || star == from.length() - 1, "\"from\" can have a * only at its end");
        List<String> segments =
                IpfsPath.split(from).stream().map(UrlText::decode).toList();
        List<String> placeholders =
                segments.stream().filter(name -> name.startsWith(":")).toList();
        check(Set.copyOf(placeholders).size() == placeholders.size(), "\"from\" has a placeholder twice");
        return segments;
    }

    private static String target(String to) {
        check(
                to.startsWith("/") || URL.matcher(to).matches(),
                "\"to\" must be a path that begins with /, or an http, https, ipfs or ipns URL");
        return UrlText.escapeUnsafe(to);
    }

    private static int status(String text) {
        check(STATUSES.contains(text), "the status " + UrlText.escapeUnsafe(text) + " is not one of " + STATUSES);
        return Integer.parseInt(text);
    }

    private static void check(boolean condition, String reason) {
        if (!condition) {
            throw new IllegalArgumentException(reason);
        }
    }
}
