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
package org.pinion.cli.shell;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.pinion.common.features.FeatureCatalog;

/**
 * The arguments of {@code feature:install} or {@code feature:uninstall}. Pure.
 *
 * @param operands names or regular expressions, each with an optional version after a slash
 */
record FeatureArguments(List<String> options, List<String> operands) {
    private static final Set<String> OPTIONS_WITH_VALUE = Set.of("-g", "--region", "--store");

    static FeatureArguments of(List<?> arguments) {
        List<String> options = new ArrayList<>();
        List<String> operands = new ArrayList<>();
        String previous = "";
        for (Object argument : arguments) {
            String word = String.valueOf(argument);
            (word.startsWith("-") || OPTIONS_WITH_VALUE.contains(previous) ? options : operands).add(word);
            previous = word;
        }
        return new FeatureArguments(options, operands);
    }

    boolean simulates() {
        return options.contains("-t") || options.contains("--simulate");
    }

    /** The operands without their versions. */
    List<Pattern> patterns() {
        return operands.stream().map(operand -> Pattern.compile(name(operand))).toList();
    }

    /** The names of Pinion's groups and features that the operands stand for. */
    List<String> own() {
        return operands.stream().flatMap(operand -> known(operand).stream()).toList();
    }

    /** The operands that the configuration does not manage: libraries and third parties' features. */
    List<String> others() {
        return operands.stream().filter(operand -> known(operand).isEmpty()).toList();
    }

    /** Replaces Pinion's operands with single features, which keep the version that they were given with. */
    FeatureArguments with(Collection<String> features) {
        List<String> replaced = new ArrayList<>(others());
        for (String feature : features) {
            replaced.add(operands.stream()
                    .filter(operand -> name(operand).equals(feature))
                    .findFirst()
                    .orElse(feature));
        }
        return new FeatureArguments(options, replaced);
    }

    List<Object> words() {
        List<Object> words = new ArrayList<>(options);
        words.addAll(operands);
        return words;
    }

    private static List<String> known(String operand) {
        String name = name(operand);
        return FeatureCatalog.members(name).isEmpty()
                ? FeatureCatalog.all().stream()
                        .filter(feature -> feature.matches(name))
                        .toList()
                : List.of(name);
    }

    private static String name(String operand) {
        return operand.split("/", 2)[0];
    }
}
