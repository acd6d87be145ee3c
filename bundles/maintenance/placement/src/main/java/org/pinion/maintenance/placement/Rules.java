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
package org.pinion.maintenance.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.json.model.placement.PlacementOverview;
import org.pinion.spi.placement.PlacementRules;

/**
 * The placement rules of one pin, or the default ones.
 *
 * @param require a peer must match one term for each key that occurs
 * @param exclude a peer must match none
 * @param spread the tag over whose values the copies are spread; empty for none
 */
record Rules(List<Term> require, List<Term> exclude, String spread) {
    static final String REQUIRE = "require";
    static final String EXCLUDE = "exclude";
    static final String SPREAD = "spread";
    static final List<String> KINDS = List.of(REQUIRE, EXCLUDE, SPREAD);

    /** The value with which a pin switches a default rule off. */
    static final String NONE = "none";

    private static final int MAX_TERMS = 256;

    /** {@code TAG=VALUE}, or {@code peer=} with an ID or a name. */
    record Term(String key, String value) {
        static final String PEER = "peer";

        boolean isPeer() {
            return key.equals(PEER);
        }

        @Override
        public String toString() {
            return key + "=" + value;
        }
    }

    /**
     * These rules, with each kind that a pin has of its own replaced.
     *
     * @throws IllegalArgumentException with the cause if a rule is malformed
     */
    Rules overriddenBy(Map<String, String> own) {
        Rules rules = this;
        for (Map.Entry<String, String> entry : own.entrySet()) {
            String kind = entry.getKey().substring(PlacementRules.METADATA_PREFIX.length());
            String text = entry.getValue().strip();
            rules = switch (kind) {
                case REQUIRE -> new Rules(parse(kind, text), rules.exclude, rules.spread);
                case EXCLUDE -> new Rules(rules.require, parse(kind, text), rules.spread);
                case SPREAD -> new Rules(rules.require, rules.exclude, parseSpread(text));
                default ->
                    throw new IllegalArgumentException("the metadata key " + entry.getKey()
                            + " is reserved for placement rules, which are require, exclude and spread");
            };
        }
        return rules;
    }

    private static List<Term> parse(String kind, String text) {
        List<String> items = List.of(text.split(",", -1));
        if (items.size() > MAX_TERMS) {
            throw new IllegalArgumentException(
                    kind + " has " + items.size() + " terms, and the limit is " + MAX_TERMS + "; use a tag");
        }
        return text.equals(NONE) ? List.of() : terms(kind, items);
    }

    static List<Term> terms(String kind, List<String> items) {
        List<Term> terms = new ArrayList<>();
        for (String item : items) {
            String[] parts = item.split("=", 2);
            if (parts.length < 2 || parts[0].isBlank() || parts[1].isBlank()) {
                throw new IllegalArgumentException(
                        kind + " has the term \"" + item + "\"; write TAG=VALUE or peer=NAME, separated by commas");
            }
            terms.add(new Term(parts[0].strip(), parts[1].strip()));
        }
        return List.copyOf(terms);
    }

    private static String parseSpread(String text) {
        if (text.isEmpty() || text.contains("=") || text.contains(",")) {
            throw new IllegalArgumentException("spread is \"" + text + "\"; write the name of one tag, such as region");
        }
        return text.equals(NONE) ? "" : text;
    }

    static String text(List<Term> terms) {
        return terms.isEmpty() ? NONE : terms.stream().map(Term::toString).collect(Collectors.joining(","));
    }

    boolean isEmpty() {
        return require.isEmpty() && exclude.isEmpty() && spread.isEmpty();
    }

    /** The names of the tags that the rules mention. */
    List<String> tags() {
        Stream<String> ofTerms = Stream.concat(require.stream(), exclude.stream())
                .filter(term -> !term.isPeer())
                .map(Term::key);
        return Stream.concat(ofTerms, Stream.of(spread))
                .filter(tag -> !tag.isEmpty())
                .distinct()
                .toList();
    }

    PlacementOverview.PlacementRules json() {
        return new PlacementOverview.PlacementRules(
                require.stream().map(Term::toString).toList(),
                exclude.stream().map(Term::toString).toList(),
                spread);
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner("; ").setEmptyValue(NONE);
        if (!require.isEmpty()) {
            text.add("require " + text(require));
        }
        if (!exclude.isEmpty()) {
            text.add("exclude " + text(exclude));
        }
        if (!spread.isEmpty()) {
            text.add("spread over " + spread);
        }
        return text.toString();
    }
}
