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

import java.util.List;
import java.util.OptionalInt;
import org.pinion.cli.launcher.CompletionCommand;
import org.pinion.cli.launcher.HelpCommand;
import org.pinion.cli.launcher.Program;
import org.pinion.cli.launcher.Surroundings;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code ipfs-cluster-service}. */
public final class Main {
    /** In the order of the help text. */
    private static final List<Class<?>> COMMANDS = List.of(
            InitCommand.class,
            DaemonCommand.class,
            StateCommand.class,
            SalvageCommand.class,
            IdCommand.class,
            ShellCommand.class,
            ConfigCommand.class,
            CompletionCommand.class,
            VersionCommand.class,
            HelpCommand.class);

    private Main() {}

    /** Starts the program and ends the process. */
    public static void main(String[] arguments) {
        Program.runProcess(surroundings -> run(surroundings, arguments));
    }

    /** Runs one command and returns the exit status. */
    static int run(Surroundings surroundings, String... arguments) {
        // reading what all commands take would be a tenth of a peer's way to its first answer
        List<String> words = List.of(arguments);
        for (Class<?> command : COMMANDS) {
            if (words.contains(command.getAnnotation(Command.class).name())) {
                OptionalInt status = program(surroundings, List.of(command)).runPlain(arguments);
                if (status.isPresent()) {
                    return status.getAsInt();
                }
                break;
            }
        }
        return program(surroundings, COMMANDS).run(arguments);
    }

    private static Program program(Surroundings surroundings, List<Class<?>> some) {
        CommandLine commands = new CommandLine(new ServiceCommand(surroundings));
        some.forEach(commands::addSubcommand);
        // what stands behind the name of a shell command belongs to that command
        commands.getSubcommands().forEach((name, command) -> command.setStopAtPositional(name.equals("shell")));
        return new Program(surroundings, commands);
    }
}
