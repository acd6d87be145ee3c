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

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.cli.ctl.Ctl;
import org.pinion.client.catalogue.Catalogue;
import org.pinion.client.catalogue.Command;
import org.pinion.client.command.Option;

/** The tables of commands and options in {@code docs/}, which {@code ./pinion pages} writes. */
class CommandPagesTest {
    private static final Path DOCS = Path.of("../../../docs");

    private static final String COMMANDS = "| command | example | what it does |";
    private static final String OPTIONS = "| option | of | default | what it means |";

    private final FakePeer peer = new FakePeer();
    private final List<ClusterCommand> shell = peer.commands();

    @AfterEach
    void close() {
        peer.close();
    }

    @Test
    void thePageOfTheShellHasItsCommandsAndTheOptionsThatCtlLacks() throws IOException {
        Map<Command<?>, List<String>> names = new LinkedHashMap<>();
        shell.stream()
                .filter(command -> !command.isAlias())
                .forEach(command -> names.computeIfAbsent(command.command(), any -> new ArrayList<>())
                        .add(command.getName()));
        Set<Option> known = new HashSet<>(Ctl.GLOBAL);
        Ctl.commands().forEach(command -> known.addAll(command.options()));
        List<String> commands = new ArrayList<>();
        List<String> options = new ArrayList<>();
        names.forEach((command, all) -> {
            List<Command.Example> inside = command.examples().stream()
                    .filter(example -> !example.outside())
                    .toList();
            rows(commands, "`" + String.join("`, `", all) + "`", "cluster:" + all.get(0), inside);
            for (Option option : command.options()) {
                if (known.add(option)) {
                    options.add(row(option, "`" + all.get(0) + "` | "));
                }
            }
        });
        hold("reference/shell.md", COMMANDS, commands);
        hold("reference/shell.md", OPTIONS, options);
    }

    @Test
    void aCommandThatBothProgramsHaveStandsInTheCatalogueOnly() {
        Set<String> paths = new HashSet<>();
        Catalogue.all().forEach(command -> assertThat(paths.add(command.path())).isTrue());
        List<Command<?>> own = new ArrayList<>(CommandTable.own());
        Ctl.commands().stream().skip(paths.size()).forEach(own::add);
        assertThat(own)
                .hasSizeGreaterThan(5)
                .allSatisfy(command ->
                        assertThat(paths.add(command.path())).as(command.path()).isTrue());
    }

    private static void rows(List<String> rows, String first, String spelled, List<Command.Example> examples) {
        String name = first + " ";
        for (Command.Example example : examples) {
            rows.add("| " + name + "| `" + example.with(spelled).replace("|", "\\|") + "` | " + cell(example.remark())
                    + " |");
            name = "";
        }
        assertThat(name).as("a command without an example").isEmpty();
    }

    private static String row(Option option, String users) {
        boolean shown = !option.isFlag() && !option.otherwise().isEmpty();
        String names = String.join("`, `", option.dashed());
        return "| `" + names + "` | " + users + (shown ? "`" + option.otherwise() + "` " : "") + "| "
                + cell(option.description()) + " |";
    }

    private static String cell(String text) {
        return text.replace("|", "\\|").replace("<", "\\<");
    }

    /** Compares the table with that head, or writes it. */
    private static void hold(String page, String head, List<String> rows) throws IOException {
        Path file = DOCS.resolve(page);
        List<String> lines = Files.readAllLines(file);
        int start = lines.indexOf(head) + 2;
        assertThat(start).as(page + " has the table " + head).isGreaterThan(1);
        int end = start;
        while (end < lines.size() && lines.get(end).startsWith("|")) {
            end++;
        }
        if (Boolean.getBoolean("pinion.pages.write")) {
            List<String> written = new ArrayList<>(lines.subList(0, start));
            written.addAll(rows);
            written.addAll(lines.subList(end, lines.size()));
            Files.write(file, written);
            return;
        }
        assertThat(lines.subList(start, end))
                .as("docs/" + page + " differs from the commands: run ./pinion pages and commit it")
                .isEqualTo(rows);
    }
}
