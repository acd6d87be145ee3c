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
package org.pinion.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.pinion.cli.launcher.Surroundings;

/** The reference page of the program names everything that its help lists. */
class ServicePageTest {
    private static final Path PAGE = Path.of("../../../docs/reference/service.md");
    private static final Pattern LISTED_COMMAND = Pattern.compile("(?m)^ {3}(?!help,)([a-z][a-z-]*)");
    private static final Pattern LISTED_OPTION = Pattern.compile("(?m)^ {3}(--[a-z][a-z-]*)");

    @Test
    void thePageNamesEveryCommandAndItsOptions() throws IOException {
        List<String> listed = new ArrayList<>();
        List<String> missing = new ArrayList<>();

        compare("", Files.readString(PAGE), listed, missing);

        assertThat(listed).contains("--config", "daemon --bootstrap", "state crdt dot --file");
        assertThat(missing).as("missing in %s", PAGE).isEmpty();
    }

    private static void compare(String command, String page, List<String> listed, List<String> missing) {
        String help = help(command);
        String description = descriptionOf(command, page);
        for (String option : matches(LISTED_OPTION, help)) {
            String name = (command + " " + option).strip();
            listed.add(name);
            if (!option.equals("--help") && !description.matches("(?s).*`" + option + "[` ].*")) {
                missing.add(name);
            }
        }
        String[] parts = help.split("(?m)^COMMANDS:$", 2);
        String commands = parts.length == 2 ? parts[1].split("\n\n", 2)[0] : "";
        for (String name : matches(LISTED_COMMAND, commands)) {
            String child = (command + " " + name).strip();
            if (!page.contains("`" + child + "`") && !page.contains("`" + child + " ")) {
                missing.add(child);
            }
            compare(child, page, listed, missing);
        }
    }

    /** The command's table rows, with its own section or the introduction of its parent's. */
    private static String descriptionOf(String command, String page) {
        String heading = command.isEmpty() ? "Global options" : command.split(" ", 2)[0];
        String[] parts = page.split("(?m)^#+ " + heading + "$", 2);
        String section = parts.length == 2 ? parts[1].split("(?m)^#", 2)[0] : "";
        return (command.contains(" ") ? section.split("\n\\|", 2)[0] : section)
                + page.lines()
                        .filter(line -> line.matches("\\| \\[?`" + command + "[` ].*"))
                        .collect(Collectors.joining("\n"));
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(ServicePageTest::name).toList();
    }

    private static String name(MatchResult match) {
        return match.group(1);
    }

    private static String help(String command) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        int status = Main.run(
                new Surroundings(InputStream.nullInputStream(), out, out, Map.of()),
                (command + " --help").strip().split(" ", -1));
        assertThat(status).as("%s --help: %s", command, printed).isZero();
        return printed.toString(StandardCharsets.UTF_8);
    }
}
