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

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.Source;

/** The command {@code completion}. Its scripts name no command, and ask {@link LineCompleter} at each use. */
final class Completion {
    static final String NAME = "completion";
    static final List<String> SHELLS = List.of("bash", "zsh", "fish");

    private Completion() {}

    static Command<CommandRun> command() {
        return new Command<>(
                NAME,
                List.of(Argument.one(String.join("|", SHELLS), Source.NONE)),
                "Prints a completion script for a shell",
                "The script completes commands, options and files without a peer, and asks the peer for the names of users, tokens and sites. Put the line for your shell into its startup file; in zsh, after compinit.",
                List.of(
                        Example.outside("source <({} bash)", "enables completion in bash"),
                        Example.outside("source <({} zsh)", "enables completion in zsh"),
                        Example.outside("{} fish | source", "enables completion in fish")),
                List.of(),
                call -> call.output().raw(script(call.argument(0))));
    }

    private static String script(String shell) throws IOException {
        if (!SHELLS.contains(shell)) {
            throw new UsageException("no completion for \"" + shell + "\": use bash, zsh or fish");
        }
        try (InputStream script = Objects.requireNonNull(Completion.class.getResourceAsStream("completion." + shell))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
