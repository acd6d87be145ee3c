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
package org.pinion.cli.ctl;

import java.nio.file.Path;
import java.util.List;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.Source;
import org.pinion.client.command.Option;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code completion}: a script for the shell, made of the same commands and options that the program runs. */
final class Completion {
    static final String NAME = "completion";

    private Completion() {}

    static Command<CommandRun> command() {
        return new Command<>(
                NAME,
                List.of(Argument.one("bash|zsh", Source.NONE)),
                "Print a completion script for a shell",
                "In zsh, run compinit first. The script completes the built-in commands.",
                List.of(
                        Example.outside("source <({} bash)", "enables completion in bash"),
                        Example.outside("source <({} zsh)", "enables completion in zsh")),
                List.of(),
                call -> call.output().raw(script(call.argument(0))));
    }

    static String script(String shell) {
        if (!shell.equals("bash") && !shell.equals("zsh")) {
            throw new UsageException("no completion for \"" + shell + "\": say bash or zsh");
        }
        CommandLine program = new CommandLine(spec(Ctl.NAME, Ctl.GLOBAL, false));
        for (String name : Commands.topLevel()) {
            CommandLine group = new CommandLine(spec(name, List.of(), false));
            for (Command<?> command : Commands.beginningWith(name)) {
                CommandSpec spec = spec(command.name(), command.options(), true);
                if (Commands.isGroup(name)) {
                    group.addSubcommand(command.name(), spec);
                } else {
                    group = new CommandLine(spec);
                }
            }
            program.addSubcommand(name, group);
        }
        program.addSubcommand("commands", spec("commands", List.of(), false));
        program.addSubcommand("help", spec("help", List.of(), false));
        // the script loads zsh's support for bash completions by itself
        return AutoComplete.bash(Ctl.NAME, program);
    }

    private static CommandSpec spec(String name, List<Option> options, boolean files) {
        CommandSpec spec = CommandSpec.create().name(name);
        for (Option option : options) {
            OptionSpec.Builder known = OptionSpec.builder(option.dashed().toArray(String[]::new))
                    .type(option.isFlag() ? boolean.class : String.class)
                    .arity(option.isFlag() ? "0" : "1");
            if (!option.words().isEmpty()) {
                known.completionCandidates(option.words());
            }
            spec.addOption(known.build());
        }
        if (files) {
            spec.addPositional(PositionalParamSpec.builder()
                    .index("0..*")
                    .arity("0..*")
                    .type(Path[].class)
                    .build());
        }
        return spec;
    }
}
