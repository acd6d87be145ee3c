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
import java.io.PrintStream;
import java.net.SocketException;
import java.nio.file.InvalidPathException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.client.JsonRenderer;
import org.pinion.client.Offsets;
import org.pinion.client.TerminalText;
import org.pinion.client.TextRenderer;
import org.pinion.client.catalogue.ClientRun;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.Encoding;
import org.pinion.client.catalogue.Output;
import org.pinion.client.command.Option;
import org.pinion.client.command.Options;
import org.pinion.spi.cluster.Versions;

/** The whole program but for the process: words in, output and exit code out. */
public final class Ctl {
    static final String NAME = "ipfs-cluster-ctl";

    /** The options that stand before a command. */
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

    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> environment;
    private final Clock clock;
    private final Terminal terminal;
    private boolean debug;

    /** A program that writes to files or pipes and does not end the process. */
    public Ctl(PrintStream out, PrintStream err, Map<String, String> environment, Clock clock) {
        this(out, err, environment, clock, Terminal.NONE);
    }

    Ctl(PrintStream out, PrintStream err, Map<String, String> environment, Clock clock, Terminal terminal) {
        this.out = out;
        this.err = err;
        this.environment = environment;
        this.clock = clock;
        this.terminal = terminal;
    }

    /** Every command, in the order of the help. */
    public static List<Command<?>> commands() {
        return Commands.all();
    }

    /** Runs one command line and returns the exit code. */
    public int run(String... words) {
        try {
            return dispatch(words);
        } catch (CtlException e) {
            out.flush();
            if (e.isTold()) {
                err.println(e.getMessage());
            }
            return e.exitCode();
        } catch (OutOfMemoryError e) {
            err.println("error : the response is too large for this program's memory; use a filter, or omit --sort");
            return FAILED;
        } finally {
            out.flush();
            err.flush();
        }
    }

    private int dispatch(String... words) {
        Options global;
        try {
            global = Options.before(GLOBAL, List.of(words), UsageException.ERRORS);
        } catch (UsageException e) {
            out.print("Incorrect Usage. " + e.getMessage() + "\n\n" + Help.program(GLOBAL));
            return FAILED;
        }
        List<String> rest = global.arguments();
        if (global.flag("version")) {
            out.print(NAME + " version " + Versions.FULL + "\n");
            return OK;
        }
        if (global.flag("help")) {
            out.print(Help.program(GLOBAL));
            return OK;
        }
        ClientSettings settings = rest.isEmpty() || ContextCommands.has(rest.get(0))
                ? Connecting.unused()
                : Connecting.settings(global, environment);
        if (rest.isEmpty()) {
            out.print(Help.program(GLOBAL));
            return OK;
        }
        debug = global.flag("debug");
        return command(global, settings, rest);
    }

    private int command(Options global, ClientSettings settings, List<String> typed) {
        List<String> words = new ArrayList<>(typed);
        boolean help = takeHelpWord(words, 0);
        if (help && (words.isEmpty() || isHelp(words, 0))) {
            out.print(Help.program(GLOBAL));
            return OK;
        }
        String first = words.get(0);
        boolean group = Commands.isGroup(first);
        if (group) {
            help |= takeHelpWord(words, 1);
            if (words.size() == 1 || isHelp(words, 1)) {
                out.print(Help.group(first));
                return OK;
            }
        }
        Command<? super ClientRun> command = Commands.find(group ? first + " " + words.get(1) : first);
        if (command == null) {
            return contributed(global, settings, words, help);
        }
        return help ? help(command) : run(command, global, settings, words, false);
    }

    /** Asks the peer about words that no built-in command has. */
    private int contributed(Options global, ClientSettings settings, List<String> words, boolean helpBefore) {
        PeerCommandLookup peer = new PeerCommandLookup(settings);
        ApiException refusal = peer.refusal();
        if (refusal != null) {
            boolean json = Objects.requireNonNull(Encoding.of(global.value("encoding")))
                    .isJson();
            return failed(refusal, global, json ? new JsonRenderer(new Offsets()) : null);
        }
        String first = words.get(0);
        List<Command<ClientRun>> members = peer.members(first);
        boolean group = Commands.isGroup(first)
                || members.stream().anyMatch(member -> !member.path().equals(first));
        boolean help = (group && takeHelpWord(words, 1)) || helpBefore;
        Command<ClientRun> command = peer.find(words);
        if (command != null) {
            if (group && command.path().equals(first) && (help || isHelp(words, 1))) {
                out.print(Help.command(command) + "\n"
                        + Help.group(
                                first,
                                "Its subcommands",
                                members.stream()
                                        .filter(member -> !member.path().equals(first))
                                        .toList()));
                return OK;
            }
            // the lookup has closed the transports of the first settings
            return help ? help(command) : run(command, global, Connecting.settings(global, environment), words, true);
        }
        if (!group) {
            throw peer.unknown(List.of(first));
        }
        if (!help && words.size() > 1 && !isHelp(words, 1)) {
            throw peer.unknown(words.subList(0, 2));
        }
        out.print(
                Commands.isGroup(first)
                        ? Help.group(first)
                        : Help.group(first, "Commands contributed by the peer", members));
        return OK;
    }

    /** Removes the command {@code help} or {@code h} at that place, and returns whether it was there. */
    private static boolean takeHelpWord(List<String> words, int index) {
        boolean found = index < words.size()
                && (words.get(index).equals("help") || words.get(index).equals("h"));
        if (found) {
            words.remove(index);
        }
        return found;
    }

    private int help(Command<?> command) {
        out.print(Help.command(command));
        return OK;
    }

    private static boolean isHelp(List<String> words, int index) {
        return index < words.size() && List.of("--help", "-h", "-help", "--h").contains(words.get(index));
    }

    /** @param strict whether an unknown option after an argument is an error; the reference takes it for an argument */
    private int run(
            Command<? super ClientRun> command,
            Options global,
            ClientSettings settings,
            List<String> line,
            boolean strict) {
        Encoding encoding = Objects.requireNonNullElse(Encoding.of(global.value("encoding")), Encoding.TEXT);
        List<String> words = line.subList(command.path().equals(command.group()) ? 1 : 2, line.size());
        Offsets offsets = null;
        try (ClusterClient client = new ClusterClient(settings)) {
            offsets = client.offsets();
            List<Option> options = Commands.options(command);
            Options parsed = strict
                    ? Options.strictly(options, words, UsageException.ERRORS)
                    : Options.among(options, words, UsageException.ERRORS);
            if (parsed.flag("help")) {
                return help(command);
            }
            String surplus = command.surplus(parsed.arguments());
            // where a command takes no arguments, the reference's users may give any
            if (!surplus.isEmpty() && !command.arguments().isEmpty()) {
                throw CtlException.doing("parsing arguments", command.path() + " does not take \"" + surplus + "\"");
            }
            boolean sized = encoding == Encoding.TABLE || parsed.has("watch");
            Terminal screen = sized ? terminal.measured(environment) : terminal;
            Output output = new Printer(out, screen, encoding.isJson(), clock);
            CommandRun.Surroundings around =
                    new CommandRun.Surroundings(System.in, true, "", environment, err, screen.errorScreen());
            command.action().run(new HttpCall(parsed, clock, client, encoding, output, around, settings, global));
            output.flush();
            return OK;
        } catch (UsageException e) {
            out.print("Incorrect Usage: " + e.getMessage() + "\n\n" + Help.command(command));
            return FAILED;
        } catch (ApiException e) {
            if (debug) {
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
        if (terminal.errorScreen() && e.code() == 0 && message.startsWith("cannot connect to ")) {
            // Where a script reads standard output, it still gets the reference's text.
            out.print(terminal.screen() && json == null ? "" : errorText(e, message, json));
            out.flush();
            err.println("error: " + message + "\n" + connectionAdvice(e));
            return FAILED;
        }
        String text = errorText(e, message, json);
        out.print(json == null && terminal.colours() ? TerminalText.error(text) : text);
        if (e.code() == 0) {
            err.println("ERROR cluster-ctl: " + message);
            return FAILED;
        }
        if (e.code() == 401) {
            out.flush();
            err.println(Connecting.signInAdvice(global, environment));
        }
        return CtlException.API_ERROR;
    }

    private static String errorText(ApiException e, String message, @Nullable JsonRenderer json) {
        return json == null ? TextRenderer.error(e.code(), message) : json.error(e.code(), message);
    }

    /** A peer that fails the TLS handshake or does not respond in time may well be running. */
    private static String connectionAdvice(ApiException e) {
        return e.getCause() instanceof SocketException
                ? "Start the peer with \"ipfs-cluster-service daemon\", or name a running one with --host."
                : "Check --host, --https and the peer's log.";
    }
}
