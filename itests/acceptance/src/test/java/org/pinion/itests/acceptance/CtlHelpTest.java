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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.cli.ctl.Ctl;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Source;
import org.pinion.client.catalogue.Topics;
import org.pinion.client.command.Option;
import org.pinion.client.command.Options;
import org.pinion.client.command.UsageErrors;
import org.pinion.itests.testkit.Program;

/** What the distribution's ctl knows with no peer running. {@link CtlTest} compares its commands with those of a peer. */
class CtlHelpTest {
    private static final String PROGRAM = "ipfs-cluster-ctl ";
    private static final Pattern SECTION = Pattern.compile("(?m)^[A-Z -]*COMMANDS:\n(?: .*\n)+");
    private static final Pattern ROW = Pattern.compile("(?m)^ {3}([a-z0-9-]+) {2}");
    private static final Pattern PATH_ROW = Pattern.compile("(?m)^ {3}([a-z0-9-]+(?: [a-z0-9-]+)?) {2}");
    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|[^\\s)]+");
    private static final List<Command<?>> COMMANDS = Ctl.commands(Program.distribution());

    @TempDir
    Path folder;

    /** Splits a line as a shell does, up to a pipe or a redirection. */
    private static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> word.group())
                .takeWhile(word -> !word.matches("[|<>].*"))
                .map(word -> word.replaceAll("^['\"]|['\"]$", ""))
                .toList();
    }

    private String ctl(String line, int exitCode) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        Map<String, String> environment = Map.of("CLUSTER_HOST", "/unix" + folder.resolve("none.sock"));
        int code = new Ctl(out, out, environment, Clock.systemUTC(), Program.distribution())
                .run(words(line).toArray(String[]::new));
        String text = printed.toString(StandardCharsets.UTF_8);
        assertThat(code).as(line + "\n" + text).isEqualTo(exitCode);
        return text;
    }

    private static List<String> listed(String page) {
        return SECTION.matcher(page)
                .results()
                .flatMap(section -> ROW.matcher(section.group()).results())
                .map(row -> row.group(1))
                .toList();
    }

    private Stream<String> commandsBelow(String words) {
        String page = ctl(words.isEmpty() ? "help --all" : words + " --help", 0);
        assertThat(page).as(words).contains("\nEXAMPLES:\n").doesNotContain("Contributed by", "Subcommands");
        assertThat(page.lines()).as(words).allMatch(line -> line.length() <= 120);
        // A word can be both a command and a group.
        return Stream.concat(
                page.contains("\nOPTIONS:\n") ? Stream.of(words.strip()) : Stream.empty(),
                listed(page).stream().flatMap(word -> commandsBelow(words + " " + word)));
    }

    @Test
    void theFullHelpLeadsToEveryCommand() {
        assertThat(commandsBelow(""))
                .contains("tokens create", "peers invite", "webhooks ls", "login")
                .containsExactlyInAnyOrderElementsOf(
                        COMMANDS.stream().map(Command::path).toList());
    }

    @Test
    void theFirstScreenIsShortAndItsTopicsHaveEveryCommand() {
        String page = ctl("--help", 0);
        assertThat(page.lines()).hasSizeLessThanOrEqualTo(42).allMatch(line -> line.length() <= 100);
        assertThat(listed(page)).hasSizeBetween(13, 17).startsWith("add");
        assertThat(page).contains(PROGRAM + "add -r", "init --private");
        String topics = page.substring(page.indexOf("topic:") + "topic:".length(), page.indexOf("help --all"));
        assertThat(Stream.of(topics.strip().split(",\\s+", -1))
                        .flatMap(topic ->
                                PATH_ROW.matcher(ctl("help " + topic, 0)).results())
                        .map(row -> row.group(1)))
                .containsExactlyInAnyOrderElementsOf(
                        COMMANDS.stream().map(Command::path).toList());
    }

    @Test
    void noTopicHidesTheHelpOfACommand() {
        assertThat(COMMANDS.stream()
                        .flatMap(command -> command.spellings().stream())
                        .map(path -> path.split(" ", 2)[0]))
                .doesNotContain("other", "options")
                .doesNotContainAnyElementsOf(
                        Topics.tasks().stream().map(Topics.Task::topic).toList());
    }

    @Test
    void everyCommandBelongsToATask() {
        String page = ctl("help --all", 0);
        assertThat(listed(page.substring(page.indexOf("OTHER COMMANDS:"))))
                .as("add new words to Topics")
                .containsExactly("completion", "commands");
    }

    @Test
    void everyAliasLeadsToItsCommand() {
        assertThat(COMMANDS)
                .allSatisfy(command -> command.aliases()
                        .forEach(alias -> assertThat(ctl("help " + alias, 0)).contains(PROGRAM + command.path())));
    }

    /** A declared command runs up to its request. A built-in one may write files first, so it is only parsed. */
    @Test
    void everyExampleParses() {
        List<String> builtIn = Ctl.commands().stream().map(Command::path).toList();
        String first = ctl("--help", 0);
        String top = ctl("help --all", 0);
        assertThat(COMMANDS).allSatisfy(command -> {
            String page = ctl("help " + command.path(), 0);
            List<String> lines = Stream.of(page, first, top)
                    .flatMap(text -> text.substring(text.indexOf("\nEXAMPLES:"))
                            .lines()
                            .takeWhile(line -> !line.equals("NAME:")))
                    .filter(line -> line.contains(PROGRAM + command.path()))
                    .map(line -> line.substring(line.indexOf(PROGRAM + command.path()) + PROGRAM.length()))
                    .toList();
            assertThat(lines).as(command.path()).isNotEmpty();
            for (String line : lines) {
                if (builtIn.contains(command.path())) {
                    requireValid(command, line.substring(command.path().length()));
                } else {
                    assertThat(ctl(withFiles(command, line), 1)).as(line).contains("cannot connect to /unix");
                }
            }
        });
    }

    /** A command that uploads a file opens it before it connects. The file is the last word of its examples. */
    private String withFiles(Command<?> command, String line) throws IOException {
        if (command.arguments().stream().noneMatch(argument -> argument.source() == Source.FILE)) {
            return line;
        }
        int lastWord = line.lastIndexOf(' ') + 1;
        return line.substring(0, lastWord) + Files.writeString(folder.resolve(line.substring(lastWord)), "content");
    }

    private static void requireValid(Command<?> command, String rest) {
        List<Option> options =
                Stream.concat(Ctl.GLOBAL.stream(), command.options().stream()).toList();
        Options parsed = Options.strictly(options, words(rest), new UsageErrors() {
            @Override
            public RuntimeException unknown(String word, String name) {
                throw new AssertionError("unknown option " + word);
            }

            @Override
            public RuntimeException noValue(String word, String name) {
                throw new AssertionError("no value for " + word);
            }

            @Override
            public RuntimeException invalid(String name, String value, String why) {
                throw new AssertionError(value + ": " + why);
            }
        });
        assertThat(command.surplus(parsed.arguments())).as(rest).isEmpty();
        if (!parsed.has("file")) {
            assertThat(parsed.arguments()).as(rest).hasSizeGreaterThanOrEqualTo((int)
                    command.arguments().stream().filter(Argument::required).count());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "bash # source ./script; COMP_LINE='ctl tokens cr'; COMP_POINT=13; _complete_ipfs-cluster-ctl $CTL cr; echo ${COMPREPLY[@]}",
                "zsh # compdef() { }; _describe() { print ${(P)2} }; source ./script; words=($CTL tokens cr); CURRENT=3; PREFIX=cr; _ipfs-cluster-ctl",
                "fish # source ./script; complete -C \"$CTL tokens cr\""
            })
    void aShellCompletesAShippedCommand(String shell, String line) throws IOException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(bin -> Files.isExecutable(Path.of(bin, shell))),
                shell + " is not installed");
        Files.writeString(folder.resolve("script"), ctl("completion " + shell, 0));
        Map<String, String> environment = Map.of(
                "CTL",
                Program.named("ipfs-cluster-ctl"),
                "XDG_CONFIG_HOME",
                folder.toString(),
                "XDG_DATA_HOME",
                folder.toString());
        assertThat(Program.run(environment, folder, InputStream.nullInputStream(), List.of(shell, "-c", line))
                        .expectSuccess())
                .startsWith("create")
                .hasLineCount(1);
    }
}
