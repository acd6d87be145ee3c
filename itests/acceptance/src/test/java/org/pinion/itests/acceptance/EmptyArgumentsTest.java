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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cli.ctl.Ctl;
import org.pinion.client.catalogue.Command;
import org.pinion.client.command.Option;
import org.pinion.itests.testkit.Program;

/** Gives every command of the distribution's ctl the empty words that a script's unset variables produce. No peer runs. */
class EmptyArgumentsTest {
    private static final List<Command<?>> COMMANDS = Ctl.commands(Program.distribution());

    @TempDir
    Path folder;

    private boolean refuses(Command<?> command, List<String> rest) {
        List<String> line = new ArrayList<>(List.of(command.path().split(" ")));
        line.addAll(rest);
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        Map<String, String> environment = Map.of("CLUSTER_HOST", "/unix" + folder.resolve("none.sock"));
        int code = new Ctl(out, out, environment, Clock.systemUTC(), Program.distribution())
                .run(line.toArray(String[]::new));
        return code != 0 && printed.toString(UTF_8).matches("(?s).*( is empty, so |invalid value \"\").*");
    }

    @Test
    void onlyTheValueOfASettingMayBeAnEmptyArgument() {
        List<String> accepted = new ArrayList<>();
        for (Command<?> command : COMMANDS) {
            for (int at = 0; at < Math.max(1, command.arguments().size()); at++) {
                List<String> arguments = new ArrayList<>(Collections.nCopies(at, "word"));
                arguments.add("");
                if (!refuses(command, arguments)) {
                    accepted.add(command.path() + " " + at);
                }
            }
        }
        assertThat(COMMANDS).extracting(Command::path).contains("trash empty", "versions rm", "access-keys create");
        assertThat(accepted).containsExactly("config set 1");
    }

    @Test
    void anOptionMayBeEmptyOnlyWhereThatSelectsNothingMore() {
        List<String> accepted = new ArrayList<>();
        for (Command<?> command : COMMANDS) {
            for (Option option : command.options()) {
                String word = "--" + option.name();
                if (!List.of("--after", "--allocations", "--token").contains(word)
                        && !refuses(command, List.of(word + "="))) {
                    accepted.add(command.path() + " " + word);
                }
            }
        }
        assertThat(accepted).containsExactlyInAnyOrder("add --name", "pin add --name");
    }

    @Test
    void anEmptyHostOrPasswordDoesNotStandForTheLocalOne() {
        Command<?> id = COMMANDS.stream()
                .filter(command -> command.path().equals("id"))
                .findFirst()
                .orElseThrow();

        assertThat(List.of("--host", "--context", "--basic-auth")).allMatch(option -> refuses(id, List.of(option, "")));
    }
}
