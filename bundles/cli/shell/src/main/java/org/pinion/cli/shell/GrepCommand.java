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

import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import org.apache.karaf.shell.api.console.Command;
import org.apache.karaf.shell.api.console.Completer;
import org.apache.karaf.shell.api.console.Parser;
import org.apache.karaf.shell.api.console.Session;
import org.jline.builtins.PosixCommands;
import org.jspecify.annotations.Nullable;

/**
 * Runs Karaf's {@code grep}, or JLine's if lines are to be counted. Karaf's always counts 0, which a script would take for "no
 * errors", and JLine's counts correctly but omits matching lines when it prints them. Any thread.
 */
final class GrepCommand implements Command {
    /** It precedes Karaf's scope in our sessions, so that {@code grep} means this command. */
    static final String SCOPE = "text";

    @Override
    public String getScope() {
        return SCOPE;
    }

    @Override
    public String getName() {
        return "grep";
    }

    @Override
    public String getDescription() {
        return "Print or count the lines that match a pattern";
    }

    @Override
    public @Nullable Completer getCompleter(boolean scoped) {
        return null;
    }

    @Override
    public @Nullable Parser getParser() {
        return null;
    }

    @Override
    public @Nullable Object execute(Session session, List<Object> arguments) throws Exception {
        CommandSession commands = (CommandSession) session.get(".commandSession");
        if (arguments.stream().noneMatch(word -> String.valueOf(word).matches("-[a-z]*c[a-z]*|--count"))) {
            return ((Function) commands.get("shell:grep")).execute(commands, arguments);
        }
        Process process = Process.Utils.current();
        PosixCommands.Context streams = new PosixCommands.Context(
                process.in(), process.out(), process.err(), commands.currentDir(), null, commands::get);
        PosixCommands.grep(
                streams,
                Stream.concat(Stream.of(getName()), arguments.stream().map(String::valueOf))
                        .toArray(String[]::new));
        return null;
    }
}
