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

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.client.JsonRenderer;
import org.pinion.client.Offsets;
import org.pinion.client.TerminalText;
import org.pinion.client.TextRenderer;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.EmptyWords;
import org.pinion.client.catalogue.Encoding;
import org.pinion.client.catalogue.Output;
import org.pinion.client.command.Option;
import org.pinion.client.command.Options;
import org.pinion.spi.cluster.internal.Versions;

/** The whole program but for the process: words in, output and exit code out. */
public final class Ctl {
    static final String NAME = "ipfs-cluster-ctl";

    /** The options of every command. */
    public static final List<Option> GLOBAL = List.of(
            Connecting.HOST,
            Connecting.CONTEXT,
            Option.text("", "cluster secret (64 hex digits), for libp2p hosts in a private network", "secret"),
            Option.flag("use TLS", "https", "s"),
            Option.flag("do not verify the server's TLS certificate", "no-check-certificate"),
            Encoding.option(),
            Option.number(
                    "0", "timeout of each request and its response, in seconds; 0 means no limit", "timeout", "t"),
            Option.flag("print stack traces of errors to standard error", "debug", "d"),
            Option.text(
                    "",
                    "credentials as user[:password]; implies TLS unless --force-http [$CLUSTER_CREDENTIALS]",
                    "basic-auth"),
            Option.text(
                    "", "bearer token; implies TLS to other machines unless --force-http [$CLUSTER_TOKEN]", "token"),
            Option.flag("use plain HTTP even with --basic-auth or --token", "force-http", "f"),
            Option.flag("show help", "help", "h"),
            Option.flag("show version", "version", "v"));

    private static final int OK = 0;
    private static final int FAILED = 1;

    /** Where a command was found. */
    private enum Origin {
        BUILT_IN,
        SHIPPED,
        PEER
    }

    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> environment;
    private final Clock clock;
    private final Terminal terminal;
    private final Commands commands;

    /** A program that writes to files or pipes, does not end the process, and gets the commands of all bundles from the peer. */
    public Ctl(PrintStream out, PrintStream err, Map<String, String> environment, Clock clock) {
        this(out, err, environment, clock, Terminal.NONE, null);
    }

    /** The same program with the commands that the distribution in that folder ships. */
    public Ctl(PrintStream out, PrintStream err, Map<String, String> environment, Clock clock, Path distribution) {
        this(out, err, environment, clock, Terminal.NONE, distribution);
    }

    Ctl(
            PrintStream out,
            PrintStream err,
            Map<String, String> environment,
            Clock clock,
            Terminal terminal,
            @Nullable Path distribution) {
        this.out = out;
        this.err = err;
        this.environment = environment;
        this.clock = clock;
        this.terminal = terminal;
        this.commands = new Commands(distribution);
    }

    /** The commands that no bundle declares, those of the catalogue first. */
    public static List<Command<?>> commands() {
        return new Commands(null).all();
    }

    /** Every command of the distribution in that folder. */
    public static List<Command<?>> commands(Path distribution) {
        return new Commands(distribution).all();
    }

    /** Runs one command line and returns the exit code. */
    public int run(String... words) {
        try {
            return dispatch(words);
        } catch (CtlException e) {
            return report(e);
        } catch (OutOfMemoryError e) {
            err.println(
                    "error : the command needs more than this program's "
                            + (Runtime.getRuntime().maxMemory() >> 20)
                            + " MiB of heap; raise it, as with JAVA_TOOL_OPTIONS=-Xmx1g. For a listing, use a filter, or omit --sort");
            return FAILED;
        } finally {
            out.flush();
            err.flush();
        }
    }

    private int report(CtlException failure) {
        out.flush();
        if (failure.isTold()) {
            err.println(failure.getMessage());
        }
        return failure.exitCode();
    }

    private int dispatch(String... words) {
        Options global;
        try {
            global = Options.before(GLOBAL, List.of(words), UsageException.ERRORS);
        } catch (UsageException e) {
            out.print("Incorrect Usage. " + e.getMessage() + "\n\n" + Help.options());
            return FAILED;
        }
        if (global.flag("version")) {
            return show(NAME + " version " + Versions.FULL + "\n");
        }
        List<String> line = global.arguments();
        boolean help = false;
        while (!line.isEmpty() && Selection.isHelp(line.get(0))) {
            line = line.subList(1, line.size());
            help = true;
        }
        if (global.flag("help") || line.isEmpty()) {
            return show(Help.firstScreen(commands));
        }
        if (help && line.size() == 1 && Help.topics().contains(line.get(0))) {
            return show(topic(line.get(0), global));
        }
        if (line.get(0).equals(LineCompleter.NAME)) {
            new LineCompleter(commands, environment)
                    .complete(line.subList(1, line.size()))
                    .forEach(out::println);
            return OK;
        }
        return select(global, line, help);
    }

    private String topic(String topic, Options global) {
        return switch (topic) {
            case Help.ALL -> Help.all(commands.all());
            case Help.OPTIONS -> Help.options();
            case Help.OTHER -> {
                PeerCommandLookup peer = new PeerCommandLookup(Connecting.settings(global, environment));
                List<Command<?>> all = new ArrayList<>(commands.all());
                all.addAll(peer.besides(all));
                yield Help.topic(topic, all) + peer.failure();
            }
            default -> Help.topic(topic, commands.all());
        };
    }

    /** Looks for the command in the cheapest place first: this program, the distribution's files, the peer. */
    private int select(Options global, List<String> line, boolean help) {
        Selection selection = Selection.of(commands.builtIn(line.get(0)), line, help);
        if (selection.command() != null) {
            return parse(selection, Origin.BUILT_IN, global);
        }
        List<Command<CommandRun>> known = commands.beginningWith(line.get(0));
        selection = Selection.of(known, line, help);
        if (!selection.isUnknown()) {
            return parse(selection, Origin.SHIPPED, global);
        }
        PeerCommandLookup peer = new PeerCommandLookup(Connecting.settings(global, environment));
        selection = Selection.of(peer.added(known), line, help);
        if (!selection.isUnknown() || (selection.help() && !selection.members().isEmpty())) {
            return parse(selection, Origin.PEER, global);
        }
        err.println(peer.unknown(selection));
        if (terminal.errorScreen()) {
            List<Command<?>> all = new ArrayList<>(commands.all());
            all.addAll(peer.besides(all));
            List<String> typed = new ArrayList<>(selection.typed());
            typed.addAll(selection.rest());
            err.println(Help.meant(new Suggestions(all).forUnknown(typed)) + Help.whereToLook(selection));
        }
        err.flush();
        ApiException refusal = peer.refusal();
        return refusal == null
                ? CtlException.NO_SUCH_TOPIC
                : failed(refusal, global, encoding(global).isJson() ? new JsonRenderer(new Offsets()) : null);
    }

    private int show(String text) {
        out.print(text);
        return OK;
    }

    /** Shows the help of a selection, or parses the rest of its line and runs it. */
    private int parse(Selection selection, Origin origin, Options leading) {
        Command<CommandRun> command = selection.command();
        if (command == null || selection.help()) {
            return show(Help.of(selection));
        }
        List<Option> trailing = GlobalOptions.after(command, origin == Origin.PEER);
        List<Option> options = new ArrayList<>(command.options());
        options.addAll(trailing);
        // The command sees a global option in the same way on either side of its name.
        List<String> words = GlobalOptions.words(leading, trailing);
        words.addAll(selection.rest());
        try {
            // The reference takes an unknown option after an argument for another argument.
            Options parsed = origin == Origin.BUILT_IN
                    ? Options.among(options, words, UsageException.ERRORS)
                    : Options.strictly(options, words, UsageException.ERRORS);
            if (parsed.flag("help")) {
                return show(Help.command(command));
            }
            int exitCode = checkAndRun(command, parsed, GlobalOptions.merge(leading, parsed, trailing));
            if (exitCode != OK && terminal.errorScreen() && selection.typed().size() == 1) {
                suggestInstead(selection.typed().get(0), parsed.arguments());
            }
            return exitCode;
        } catch (UsageException e) {
            out.print("Incorrect Usage: " + e.getMessage() + "\n\n" + Help.command(command));
            return FAILED;
        }
    }

    /** {@code ls pins} and {@code share list} are valid lines, which fail only because no content has such a name. */
    private void suggestInstead(String command, List<String> arguments) {
        if (!arguments.isEmpty() && !new File(arguments.get(0)).exists()) {
            out.flush();
            err.print(Help.meant(new Suggestions(commands.all()).forPair(command, arguments.get(0))));
        }
    }

    private int checkAndRun(Command<CommandRun> command, Options parsed, Options global) {
        try {
            String surplus = command.surplus(parsed.arguments());
            // where a command takes no arguments, the reference's users may give any
            if (!surplus.isEmpty() && !command.arguments().isEmpty()) {
                throw CtlException.doing("parsing arguments", command.path() + " does not take \"" + surplus + "\"");
            }
            Optional<String> empty = EmptyWords.refusal(command, command.options(), parsed);
            if (empty.isEmpty()) {
                empty = EmptyWords.refusal(command, GLOBAL, global);
            }
            if (empty.isPresent()) {
                throw CtlException.doing("parsing arguments", empty.get());
            }
            return run(command, parsed, global);
        } catch (CtlException e) {
            return report(e);
        }
    }

    private static Encoding encoding(Options global) {
        return Objects.requireNonNullElse(Encoding.of(global.value("encoding")), Encoding.TEXT);
    }

    private int run(Command<CommandRun> command, Options parsed, Options global) {
        ClientSettings settings =
                Commands.needsPeer(command, parsed) ? Connecting.settings(global, environment) : Connecting.unused();
        Encoding encoding = encoding(global);
        Offsets offsets = null;
        try (ClusterClient client = new ClusterClient(settings)) {
            offsets = client.offsets();
            boolean sized = encoding == Encoding.TABLE || parsed.has("watch");
            Terminal screen = sized ? terminal.measured(environment) : terminal;
            Output output = new Printer(out, screen, encoding.isJson(), clock);
            CommandRun.Surroundings around =
                    new CommandRun.Surroundings(System.in, true, "", environment, err, screen.errorScreen());
            command.action().run(new HttpCall(parsed, clock, client, encoding, output, around, settings, global));
            output.flush();
            return OK;
        } catch (ApiException e) {
            if (global.flag("debug")) {
                e.printStackTrace(err);
            }
            return failed(e, global, encoding.isJson() && offsets != null ? new JsonRenderer(offsets) : null);
        } catch (InvalidPathException e) {
            throw CtlException.doing("", e.getInput() + ": " + e.getReason());
        } catch (IOException e) {
            throw CtlException.doing("", String.valueOf(e.getMessage()));
        }
    }

    private int failed(ApiException e, Options global, @Nullable JsonRenderer json) {
        String message = terminal.safe(String.valueOf(e.getMessage()));
        boolean isUnreachable = ConnectionAdvice.isUnreachable(e);
        Optional<String> memberAdvice = isUnreachable ? memberAdvice(e, global) : Optional.empty();
        if (terminal.errorScreen() && isUnreachable) {
            // Where a script reads standard output, it still gets the reference's text.
            out.print(terminal.screen() && json == null ? "" : errorText(e, message, json));
            out.flush();
            err.println("error: " + message + "\n" + memberAdvice.orElseGet(() -> ConnectionAdvice.forAnyPeer(e)));
            Connecting.target(global, environment)
                    .context()
                    .ifPresent(context -> err.println("That is the address of the context " + context.name()
                            + "; \"contexts ls\" lists the others."));
            return FAILED;
        }
        String text = errorText(e, message, json);
        out.print(json == null && terminal.colours() ? TerminalText.error(text) : text);
        if (e.code() == 0) {
            err.println("ERROR cluster-ctl: " + message);
            memberAdvice.ifPresent(err::println);
            return FAILED;
        }
        if (e.code() == 401) {
            out.flush();
            err.println(Connecting.signInAdvice(global, environment));
        }
        return CtlException.API_ERROR;
    }

    private Optional<String> memberAdvice(ApiException e, Options global) {
        return Connecting.target(global, environment)
                .context()
                .filter(context -> context.trust().isAuthority(environment))
                .map(context -> ConnectionAdvice.forMember(e, context));
    }

    private static String errorText(ApiException e, String message, @Nullable JsonRenderer json) {
        return json == null ? TextRenderer.error(e.code(), message) : json.error(e.code(), message);
    }
}
