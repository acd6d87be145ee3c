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
package org.pinion.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.architecture.CommandConventionTest.COMMANDS;

import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.client.command.Option;

/** An option has one name in all shipped commands, which is that of the glossary. */
class OptionNamesTest {
    /** By the name of an option, the names that would mean the same. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(
            Map.entry("copies", "replication|replicas|replication-factor"),
            Map.entry("min-copies", "rmin|replication-min|min-replicas|copies-min"),
            Map.entry("max-copies", "rmax|replication-max|max-replicas|copies-max"),
            Map.entry("expire-in", "expire|expires|expires-in|expiry|lifetime|valid-for"),
            Map.entry("wait-timeout", "timeout|deadline|wait-for|max-wait"),
            Map.entry("peer", "node|member|peer-id|peer-name|peername"),
            Map.entry("user", "username|user-name|owner|account"),
            Map.entry("force", "yes|confirm|no-confirm"),
            Map.entry("dry-run", "plan|preview|dryrun|simulate|check-only"),
            Map.entry("output", "out|outfile|output-file"),
            Map.entry("quiet", "silent"),
            Map.entry("limit", "max-results|count"),
            Map.entry("all", "past"),
            Map.entry("skip-invalid", "skip-errors|ignore-errors"));

    private static Stream<String> optionsWhere(Predicate<Option> test) {
        return COMMANDS.stream()
                .flatMap(command ->
                        command.options().stream().filter(test).map(option -> command.path() + " --" + option.name()));
    }

    @Test
    void noOptionIsNamedByASynonym() {
        SYNONYMS.forEach((name, synonyms) -> assertThat(
                        optionsWhere(option -> option.name().matches(synonyms)))
                .as("call it --" + name)
                .isEmpty());
        assertThat(optionsWhere(option ->
                        option.name().equals("file") && option.description().matches("(?i)write.*")))
                .as("the file to write is --output")
                .isEmpty();
    }

    @Test
    void theHelpShowsOneLongName() {
        assertThat(optionsWhere(option -> option.dashed().stream()
                                .filter(name -> name.startsWith("--"))
                                .count()
                        != 1))
                .isEmpty();
    }

    @Test
    void theThreeOptionsForCopiesComeTogether() {
        assertThat(COMMANDS)
                .allSatisfy(command -> assertThat(command.options().stream()
                                .map(Option::name)
                                .filter(name -> name.matches("(min-|max-)?copies"))
                                .count())
                        .as(command.path())
                        .isIn(0L, 3L));
    }

    @Test
    void noSpellingNamesTwoOptionsOfACommand() {
        assertThat(COMMANDS)
                .allSatisfy(command -> assertThat(command.options().stream().flatMap(option -> option.names().stream()))
                        .as(command.path())
                        .doesNotHaveDuplicates());
    }

    @Test
    void noHelpUsesAHiddenSpelling() {
        assertThat(COMMANDS).allSatisfy(command -> {
            String help = command.description()
                    + command.examples()
                    + command.options().stream().map(Option::description).toList();
            command.options().stream()
                    .flatMap(option -> option.dashedHidden().stream())
                    .forEach(hidden ->
                            assertThat(help).doesNotContainPattern(" " + Pattern.quote(hidden) + "(?![\\w-])"));
        });
    }
}
