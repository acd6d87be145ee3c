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

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.apache.felix.service.command.Process;
import org.apache.karaf.shell.api.console.Command;
import org.apache.karaf.shell.api.console.Completer;
import org.apache.karaf.shell.api.console.Parser;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.CommandException;
import org.jspecify.annotations.Nullable;

/** A filter of text as the shell knows it. Karaf's own ones lack options that people expect. Any thread. */
final class TextCommand implements Command {
    /** Before Karaf's scope in our sessions, so that these are meant by {@code grep}, not {@code shell:grep}. */
    static final String SCOPE = "text";

    private final String name;
    private final String description;
    private final Function<List<String>, TextFilter> filter;

    private TextCommand(String name, String description, Function<List<String>, TextFilter> filter) {
        this.name = name;
        this.description = description;
        this.filter = filter;
    }

    static List<TextCommand> all() {
        return List.of(
                new TextCommand(
                        "grep",
                        "Print the lines that match a pattern: -c -E -F -i -n -o -q -v -w -x -m -A -B -C",
                        Grep::new),
                new TextCommand("head", "Print the first lines: -3, -n 3, -c 80", HeadTail::head),
                new TextCommand(
                        "tail", "Print the last lines: -3, -n 3, -n +3; shell:tail -f follows a file", HeadTail::tail),
                new TextCommand("uniq", "Merge adjacent identical lines: -c -d -u -i", Uniq::new));
    }

    @Override
    public String getScope() {
        return SCOPE;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public String getDescription() {
        return description;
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
        Process process = Process.Utils.current();
        Screen screen = Screen.of(session, process);
        List<String> words = arguments.stream().map(String::valueOf).toList();
        Running running = Running.of(session);
        running.begin();
        int status;
        try (BufferedReader in = new BufferedReader(new InputStreamReader(process.in(), StandardCharsets.UTF_8))) {
            status = run(words, in, screen);
        } catch (ShellFailure e) {
            throw new CommandException(String.valueOf(e.getMessage()), e);
        } finally {
            running.end();
        }
        if (status != 0) {
            // no exception: what follows behind a semicolon runs all the same
            process.error(status);
            running.ended(process.job(), status);
        }
        return null;
    }

    /** Runs with these words and gives the exit status. */
    int run(List<String> words, BufferedReader in, Screen screen) {
        if (words.equals(List.of("--help"))) {
            screen.print(name + ": " + description + "\n");
            return 0;
        }
        TextFilter run = filter.apply(words);
        try {
            if (run.files().isEmpty()) {
                run.read("(standard input)", in, screen);
            }
            for (String file : run.files()) {
                if (file.equals("-")) {
                    run.read("(standard input)", in, screen);
                    continue;
                }
                try (BufferedReader text = Files.newBufferedReader(Path.of(file))) {
                    run.read(file, text, screen);
                }
            }
        } catch (Screen.Enough seen) {
            return 0;
        } catch (NoSuchFileException | InvalidPathException e) {
            throw ShellFailure.usage(name + ": " + e.getMessage() + ": no such file on the peer's machine");
        } catch (IOException e) {
            throw Thread.currentThread().isInterrupted()
                    ? ShellFailure.interrupted()
                    : ShellFailure.failed(name + ": " + e);
        } finally {
            screen.flush();
        }
        return run.status();
    }
}
