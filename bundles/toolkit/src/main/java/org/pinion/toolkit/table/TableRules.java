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
package org.pinion.toolkit.table;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a table has declared about its rows. It is stored as words: the policy, and then the exceptions and traits.
 *
 * <pre>
 * RESTORE [reserve] [key:SUFFIX:restore:true|false]* [prefix:PREFIX:restore:true|false]* [value:TEXT:restore:true|false]* [TRAIT]*
 * </pre>
 *
 * @param exceptions the first that matches a row replaces the policy
 */
record TableRules(TablePolicy policy, List<RowPolicy> exceptions, List<String> traits) {
    static final TableRules DEFAULT = new TableRules(TablePolicy.DEFAULT, List.of(), List.of());
    static final String CREDENTIALS = "credentials";
    static final String SEALED = "sealed";
    static final String RESTORED_BY_BUNDLE = "restored-by-bundle";
    static final String GUARD = "guard:";
    private static final String RESERVE = "reserve";
    private static final Pattern EXCEPTION =
            Pattern.compile("(key|prefix|value):((?:[\\w.*+-]|%\\p{XDigit}{2}){0,512}):([a-z_]+):(true|false)");

    /** The policy of the rows whose {@code key} ends with a text, whose key has it as a {@code prefix}, or whose {@code value} equals it. */
    record RowPolicy(String part, String text, TablePolicy policy) {
        boolean matches(String key, byte[] value) {
            return switch (part) {
                case "key" -> key.endsWith(text);
                case "prefix" -> key.startsWith(text);
                default -> Arrays.equals(value, text.getBytes(StandardCharsets.UTF_8));
            };
        }

        String encode() {
            return String.join(
                    ":",
                    part,
                    URLEncoder.encode(text, StandardCharsets.UTF_8),
                    policy.restore().name().toLowerCase(Locale.ROOT),
                    Boolean.toString(policy.usesReserve()));
        }
    }

    TablePolicy of(String key, byte[] value) {
        return exceptions.stream()
                .filter(exception -> exception.matches(key, value))
                .findFirst()
                .map(RowPolicy::policy)
                .orElse(policy);
    }

    TableRules with(TablePolicy declared) {
        return new TableRules(declared, exceptions, traits);
    }

    TableRules with(RowPolicy exception) {
        return new TableRules(
                policy, Stream.concat(exceptions.stream(), Stream.of(exception)).toList(), traits);
    }

    TableRules withTrait(String trait) {
        return new TableRules(
                policy,
                exceptions,
                Stream.concat(traits.stream(), Stream.of(trait)).toList());
    }

    byte[] encode() {
        List<String> words = new ArrayList<>(List.of(policy.restore().name()));
        if (policy.usesReserve()) {
            words.add(RESERVE);
        }
        exceptions.forEach(exception -> words.add(exception.encode()));
        words.addAll(traits);
        return String.join(" ", words).getBytes(StandardCharsets.UTF_8);
    }

    static TableRules decode(byte[] value) {
        List<String> words = List.of(new String(value, StandardCharsets.UTF_8).split(" ", -1));
        TableRules rules = DEFAULT.with(new TablePolicy(restore(words.get(0)), words.contains(RESERVE)));
        for (String word : words.subList(1, words.size())) {
            Matcher exception = EXCEPTION.matcher(word);
            if (exception.matches()) {
                rules = rules.with(new RowPolicy(
                        exception.group(1),
                        URLDecoder.decode(exception.group(2), StandardCharsets.UTF_8),
                        new TablePolicy(restore(exception.group(3)), Boolean.parseBoolean(exception.group(4)))));
            } else if (!word.equals(RESERVE)) {
                rules = rules.withTrait(word);
            }
        }
        return rules;
    }

    /** An unknown rule counts as the one that neither deletes nor overwrites a row. */
    private static TablePolicy.Restore restore(String name) {
        return Stream.of(TablePolicy.Restore.values())
                .filter(rule -> rule.name().equalsIgnoreCase(name))
                .findFirst()
                .orElse(TablePolicy.Restore.WITHDRAWAL);
    }
}
