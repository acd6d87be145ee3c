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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pinion.cli.ctl.Ctl;
import org.pinion.client.catalogue.Catalogue;
import org.pinion.client.catalogue.Command;
import org.pinion.itests.testkit.GeneratedSection;

/** The table of the shell's own commands in the manual, which {@code ./pinion pages} writes. */
class CommandPagesTest {
    @Test
    void thePageOfTheShellHasTheCommandsThatCtlLacks() throws IOException {
        List<List<String>> rows = new ArrayList<>();
        for (Command<?> command : CommandTable.own()) {
            String name = "cluster:" + command.path().replace(' ', '-');
            rows.add(List.of(
                    "`" + name + command.usage().replace("[options]", "") + "`",
                    command.summary(),
                    "`" + command.examples().get(0).with(name) + "`"));
            command.options().stream()
                    .filter(option -> !Ctl.GLOBAL.contains(option))
                    .forEach(option ->
                            rows.add(List.of("… " + GeneratedSection.code(option.dashed()), option.description(), "")));
        }
        new GeneratedSection("reference/shell.md", "commands")
                .table(List.of("command or option", "meaning", "example"), rows)
                .verify();
    }

    @Test
    void everyCommandHasAnExampleThatWorksInTheShell() {
        assertThat(Catalogue.all())
                .allSatisfy(command ->
                        assertThat(command.examples()).as(command.path()).anyMatch(example -> !example.outside()));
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
}
