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
package org.pinion.cli.launcher;

import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints a completion script for the whole program; {@link Program} does it. */
@Command(name = "completion", header = "Prints a completion script for a shell")
public final class CompletionCommand {
    @Parameters(paramLabel = "<bash|zsh>")
    String shell = "";

    /** The script, which both shells take. */
    String script(CommandLine program) {
        if (!shell.equals("bash") && !shell.equals("zsh")) {
            throw new CommandLine.ParameterException(
                    program.getSubcommands().get("completion"), "no completion for \"" + shell + "\": use bash or zsh");
        }
        return AutoComplete.bash(program.getCommandName(), program);
    }
}
