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

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.felix.service.command.Process;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.CommandException;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.shell.transport.InProcessTransport;
import org.pinion.cli.shell.transport.ShellUser;
import org.pinion.client.ApiException;
import org.pinion.client.ClusterClient;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.CommandRun.Surroundings;
import org.pinion.client.catalogue.EmptyWords;
import org.pinion.client.catalogue.HelpPage;
import org.pinion.client.catalogue.WordCompleter;
import org.pinion.client.command.HelpText;
import org.pinion.client.command.Option;
import org.pinion.client.command.Options;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** A built-in or contributed command as the shell runs and completes it. Any thread; each run is its own. */
final class ClusterCommand extends CompletedCommand {
    private static final int MAX_WORDS = 10_000;

    private static final Option HELP = Option.flag("show this help", "help", "h");

    /** The pages of ctl, with the commands spelled as in the shell. */
    static final HelpPage PAGES =
            new HelpPage(new HelpText(100, 34), path -> SCOPE + ":" + path.replace(' ', '-'), false);

    private final String spelling;
    private final String name;
    private final Command<? super ShellCall> command;
    private final List<Option> options;
    private final CommandContext context;

    /**
     * Creates one spelling of a command.
     *
     * @param spelling the command's path, such as {@code pin add}, or an alias
     * @param common the options that the shell adds to the command's own
     */
    ClusterCommand(String spelling, Command<? super ShellCall> command, List<Option> common, CommandContext context) {
        this.spelling = spelling;
        this.name = spelling.replace(' ', '-');
        this.command = command;
        this.context = context;
        List<Option> all = new ArrayList<>(command.options());
        all.addAll(common);
        all.add(HELP);
        this.options = List.copyOf(all);
    }

    /** The first word of its spelling. */
    String group() {
        return spelling.split(" ", 2)[0];
    }

    /** The second word of its spelling; empty if there is none. */
    String verb() {
        return spelling.substring(group().length()).strip();
    }

    @Override
    boolean isAlias() {
        return !spelling.equals(command.path());
    }

    /** What it is made of. */
    Command<? super ShellCall> command() {
        return command;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public String getDescription() {
        return isAlias() ? "Alias of " + PAGES.spelling().apply(command.path()) : command.summary();
    }

    @Override
    public @Nullable Object execute(Session session, List<Object> arguments) throws Exception {
        // Karaf has named the thread after the whole command line, with any secret in it, and restores the name
        // afterwards.
        Thread.currentThread().setName(SCOPE + ":" + name);
        Process process = Process.Utils.current();
        Screen screen = Screen.of(session, process);
        List<String> words = arguments.stream().map(String::valueOf).toList();
        Running running = Running.of(session);
        running.begin();
        try {
            run(ShellUser.of(session.get(ShellUser.VARIABLE)), words, screen, around(process, screen));
        } catch (ShellFailure e) {
            throw new CommandException(String.valueOf(e.getMessage()), e);
        } finally {
            running.end();
        }
        return null;
    }

    private static Surroundings around(Process process, Screen screen) {
        // what is typed is for the shell; a command reads what is piped into it
        InputStream input = process.isTty(0) ? null : process.in();
        return new Surroundings(
                input, false, " on the peer's machine", System.getenv(), process.err(), screen.isTerminal());
    }

    /** Runs with these words. */
    void run(ShellUser user, List<String> words, Screen screen, Surroundings around) {
        try (InProcessTransport transport = context.transports().get().as(user);
                Services found = context.services().get();
                ClusterClient client = transport.client()) {
            Options parsed = parsed(words);
            if (parsed.flag(HELP.name())) {
                screen.print(PAGES.of(command, options));
            } else {
                command.action()
                        .run(new ShellCall(
                                user, parsed, context.clock(), found, client, transport::upload, screen, around));
            }
        } catch (Screen.Enough seen) {
            return;
        } catch (ShellFailure e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw ShellFailure.interrupted();
            }
            throw ShellFailure.failed(reason(e));
        } finally {
            screen.flush();
        }
    }

    /** An error can quote other peers and users, so it must not control the terminal. */
    private static String reason(Exception e) {
        String text = TerminalText.safe(e.getMessage() == null ? e.toString() : e.getMessage());
        boolean componentMissing = e instanceof ApiException api
                && api.code() == ErrorCode.UNAVAILABLE.httpStatus()
                && text.contains(" is not available");
        return componentMissing ? text + "; cluster:components shows the reason" : text;
    }

    private Options parsed(List<String> words) {
        if (words.size() > MAX_WORDS) {
            throw ShellFailure.usage("a command takes at most " + MAX_WORDS + " words, not " + words.size());
        }
        Options parsed = Options.strictly(options, words, ShellFailure.ERRORS);
        if (!parsed.flag(HELP.name())) {
            check(parsed.arguments());
            EmptyWords.refusal(command, options, parsed).ifPresent(why -> {
                throw ShellFailure.usage(why);
            });
        }
        return parsed;
    }

    private void check(List<String> given) {
        List<Argument> known = command.arguments();
        String surplus = command.surplus(given);
        if (!surplus.isEmpty()) {
            throw wrong(" does not take \"" + surplus + "\"");
        }
        for (int i = given.size(); i < known.size(); i++) {
            if (known.get(i).required()) {
                throw wrong(" needs a " + known.get(i).name());
            }
        }
    }

    private ShellFailure wrong(String why) {
        String full = PAGES.spelling().apply(command.path());
        return ShellFailure.usage(full + why + "; see " + full + " --help");
    }

    @Override
    List<String> candidatesAfter(List<String> before, String prefix) {
        try (Services found = context.services().get()) {
            return new WordCompleter(command.arguments(), options, new Candidates(found, context.transports()))
                    .complete(before, prefix);
        } catch (ClusterException unavailable) {
            return List.of();
        }
    }
}
