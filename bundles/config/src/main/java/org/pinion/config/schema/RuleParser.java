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
package org.pinion.config.schema;

import java.math.BigDecimal;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.pinion.config.file.JsonTree;
import org.pinion.config.schema.SettingKey.Rule;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.internal.ByteSize;
import org.pinion.spi.ipfsconnector.internal.RpcEndpoint;

/** Turns the constraints on a single value into a {@link Rule}, and derives its wording for messages and tables. */
final class RuleParser {
    static final Set<String> ATTRIBUTES = Set.of(
            "min",
            "max",
            "greater_than",
            "less_than",
            "one_of",
            "pattern",
            "any_item",
            "format",
            "not_empty",
            "expected",
            "message");

    /** The wording of {@code not_empty}. */
    static final String GIVEN = "given";

    private static final Map<String, Format> FORMATS = Map.of(
            "byte_size",
            Format.BYTE_SIZE,
            "byte_size_or_auto",
            Format.BYTE_SIZE_OR_AUTO,
            "http_url",
            Format.HTTP_URL,
            "rpc_address",
            Format.RPC_ADDRESS,
            "sites",
            Format.SITES);

    private final Attributes rule;
    private final ValueType type;
    private final List<Predicate<Object>> conditions = new ArrayList<>();
    private final List<String> words = new ArrayList<>();
    private final List<String> choices = new ArrayList<>();

    private enum Format {
        BYTE_SIZE("bytes like 10GB or 512MiB"),
        BYTE_SIZE_OR_AUTO("bytes like 10GB or 512MiB, or auto"),
        HTTP_URL("a URL like https://example.com"),
        RPC_ADDRESS("an address with /tcp, or /unix with a path"),
        SITES("host names without a scheme or a port, each with a name of the cluster or an /ipns/ or /ipfs/ path");

        private final String words;

        Format(String words) {
            this.words = words;
        }

        boolean accepts(String text) {
            try {
                return switch (this) {
                    case BYTE_SIZE -> ByteSize.isOne(text);
                    case BYTE_SIZE_OR_AUTO -> text.equals("auto") || ByteSize.isOne(text);
                    case HTTP_URL -> isHttp(new URI(text));
                    case RPC_ADDRESS -> RpcEndpoint.of(Multiaddr.parse(text)).port() > 0;
                    case SITES -> isSite(text);
                };
            } catch (URISyntaxException | IllegalArgumentException e) {
                return false;
            }
        }

        private static boolean isSite(String entry) {
            String target = entry.substring(entry.indexOf('=') + 1);
            return entry.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*=.+")
                    && (target.matches("[^/\\s]+")
                            || !IpfsPath.parseNormalized(target).rootText().isEmpty());
        }

        private static boolean isHttp(URI url) {
            return url.getHost() != null && ("https".equals(url.getScheme()) || "http".equals(url.getScheme()));
        }
    }

    private RuleParser(Attributes rule, ValueType type) {
        this.rule = rule;
        this.type = type;
    }

    /**
     * Returns the rule that all constraints of the object make together; empty if it has none.
     *
     * @param messageName what {@code {name}} in the message stands for
     */
    static Optional<Rule> parse(Attributes rule, ValueType type, String messageName) {
        if (Collections.disjoint(ATTRIBUTES, rule.json().keySet())) {
            return Optional.empty();
        }
        RuleParser parser = new RuleParser(rule, type);
        parser.bounds();
        parser.oneOf();
        parser.texts();
        if (parser.conditions.isEmpty()) {
            return Optional.empty();
        }
        Predicate<Object> all = parser.conditions.get(0);
        for (Predicate<Object> next : parser.conditions.subList(1, parser.conditions.size())) {
            all = all.and(next);
        }
        return Optional.of(new Rule(
                all,
                rule.text("expected", String.join(" and ", parser.words)),
                rule.text("message", "").replace("{name}", messageName),
                List.copyOf(parser.choices)));
    }

    /** Reads an attribute that is a value of the key's own type. */
    static Object value(Attributes owner, String attribute, Object json, ValueType type) {
        try {
            return type.fromJson(json);
        } catch (IllegalArgumentException e) {
            throw owner.invalid(attribute + " is " + JsonTree.compact(json) + ", must be " + type.words());
        }
    }

    /** Compares two values of one {@linkplain ValueType#isOrdered ordered} type. */
    static int compare(Object one, Object other) {
        if (one instanceof Duration duration) {
            return duration.compareTo((Duration) other);
        }
        return one instanceof Long number
                ? number.compareTo((Long) other)
                : ((BigDecimal) one).compareTo((BigDecimal) other);
    }

    private void bounds() {
        if (rule.has("min") && rule.has("max")) {
            words.add("from " + bound("min") + " to " + bound("max"));
        } else if (rule.has("min")) {
            words.add(bound("min") + " or more");
        }
        if (rule.has("greater_than")) {
            words.add("more than " + bound("greater_than"));
        }
        if (rule.has("max") && !rule.has("min")) {
            words.add("at most " + bound("max"));
        }
        if (rule.has("less_than")) {
            words.add("less than " + bound("less_than"));
        }
    }

    /** Adds the condition and returns the limit as the schema spells it. */
    private Object bound(String attribute) {
        if (!type.isOrdered()) {
            throw rule.invalid(attribute + " needs the type integer, unsigned, number or duration");
        }
        Object json = Objects.requireNonNull(rule.json().get(attribute));
        Object limit = value(rule, attribute, json, type);
        conditions.add(value -> switch (attribute) {
            case "min" -> compare(value, limit) >= 0;
            case "max" -> compare(value, limit) <= 0;
            case "greater_than" -> compare(value, limit) > 0;
            default -> compare(value, limit) < 0;
        });
        return json;
    }

    private void oneOf() {
        if (!rule.has("one_of")) {
            return;
        }
        List<String> allowed = rule.texts("one_of");
        choices.addAll(allowed);
        choices.removeAll(List.of(""));
        eachText("one_of", allowed::contains);
        words.add(choices.size() == 2 ? String.join(" or ", choices) : "one of " + String.join(", ", choices));
    }

    private void texts() {
        if (rule.flag("not_empty")) {
            conditions.add(value -> !ValueType.isZero(value) && !Map.of().equals(value));
            words.add(GIVEN);
        }
        if (rule.has("pattern")) {
            Pattern pattern = pattern("pattern");
            eachText("pattern", pattern.asMatchPredicate());
            words.add("a match of " + pattern);
        }
        if (rule.has("any_item")) {
            requireTexts("any_item");
            Pattern pattern = pattern("any_item");
            conditions.add(value -> items(value).stream().anyMatch(pattern.asMatchPredicate()));
            words.add("a list with an item that matches " + pattern);
        }
        if (rule.has("format")) {
            Format format = rule.choice("format", FORMATS, "");
            if (format != Format.SITES) {
                requireTexts("format");
            }
            conditions.add(value -> value.equals("") || items(value).stream().allMatch(format::accepts));
            words.add(format.words);
        }
    }

    private void eachText(String attribute, Predicate<String> condition) {
        requireTexts(attribute);
        conditions.add(value -> items(value).stream().allMatch(condition));
    }

    private void requireTexts(String attribute) {
        if (!type.holdsTexts()) {
            throw rule.invalid(attribute + " needs a type that is a string, a multiaddress, or a list of them");
        }
    }

    private Pattern pattern(String attribute) {
        try {
            return Pattern.compile(rule.text(attribute, ""));
        } catch (PatternSyntaxException e) {
            throw rule.invalid(attribute + " is no regular expression: " + e.getDescription());
        }
    }

    private static List<String> items(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> entry.getKey() + "=" + entry.getValue())
                    .toList();
        }
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of((String) value);
    }
}
