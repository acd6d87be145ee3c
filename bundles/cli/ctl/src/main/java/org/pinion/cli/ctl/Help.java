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

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.HelpPage;
import org.pinion.client.command.HelpText;
import org.pinion.client.command.Option;
import org.pinion.spi.cluster.Versions;

/** Help texts; no line is longer than 120 columns. */
final class Help {
    private static final HelpText FORM = new HelpText(118, 38);
    private static final HelpPage PAGE = new HelpPage(FORM, path -> Ctl.NAME + " " + path, true);

    static final String SUMMARY = "Shows the options and examples of a command";

    private static final Option HELP =
            Option.flag("show help; global options, such as --enc json, work here too", "help", "h");

    private static final String ABOUT = """
            Sends requests to the REST API of one cluster peer: the one on this machine, unless "login" or --host names \
            another. "ipfs-cluster-service init --ipfs embedded" and "ipfs-cluster-service daemon" start a first peer.
            An address that ends in /p2p/<peer id>, or a /dnsaddr, is reached over libp2p. If the cluster's own host serves \
            the API, --secret must give the cluster secret.
            Third-party bundles on the peer can add commands; "commands --contributed" lists them.
            Exit codes: 0 success, 1 invalid arguments or no usable response, 2 the API returned an error, 3 unknown or \
            unavailable command, 62 the wait timed out.
            """;

    private static final String FIRST_STEPS = """

            EXAMPLES:
               ipfs-cluster-ctl peers invite
                  prints an invitation with which another machine joins
               ipfs-cluster-ctl publish ./site --name blog
                  publishes a folder as a site
               ipfs-cluster-ctl users add admin
                  adds a user; begin with the administrator
               ipfs-cluster-ctl tokens create --user admin --role admin --name laptop
                  prints a token; from the first one on, every request needs credentials
               ipfs-cluster-ctl login http://127.0.0.1:9094
                  asks for a token, and keeps it for later commands
               ipfs-cluster-ctl help tokens create
                  shows the options and examples of a command
            """;

    private Help() {}

    static String program(List<Command<?>> commands) {
        StringBuilder out = new StringBuilder();
        out.append("NAME:\n   ").append(Ctl.NAME).append(" - talk to a cluster peer's REST API\n\n");
        out.append("USAGE:\n   ").append(Ctl.NAME).append(" [global options] command [options] [arguments]\n\n");
        out.append("VERSION:\n   ").append(Versions.FULL).append("\n\n");
        out.append("DESCRIPTION:\n");
        FORM.paragraphs(out, ABOUT);
        out.append(PAGE.byTask(commands));
        PAGE.listForm().row(out, "help, h", SUMMARY);
        out.append("\nGLOBAL OPTIONS:\n");
        Ctl.GLOBAL.forEach(option -> FORM.option(out, option));
        return out + FIRST_STEPS;
    }

    /** The page of a command or a group, or both for a word that is both. */
    static String of(Selection selection) {
        Command<?> command = selection.command();
        List<Command<?>> members = selection.members();
        List<String> pages = new ArrayList<>();
        if (command != null && !members.contains(command)) {
            pages.add(command(command));
        }
        if (!members.isEmpty()) {
            pages.add(PAGE.group(members.get(0).group(), members));
        }
        return String.join("\n", pages);
    }

    static String command(Command<?> command) {
        return PAGE.of(
                command,
                Stream.concat(command.options().stream(), Stream.of(HELP)).toList());
    }

    /** Names the commands that unknown words may have meant. */
    static String suggestion(Selection unknown, Commands commands) {
        String first = unknown.typed().get(0);
        if (!unknown.members().isEmpty()) {
            return "\"" + unknown.members().get(0).group() + "\" has the commands "
                    + String.join(
                            ", ", unknown.members().stream().map(Command::name).toList()) + ".";
        }
        List<String> similar = commands.all().stream()
                .filter(command ->
                        command.name().equals(first) || command.group().regionMatches(true, 0, first, 0, 3))
                .map(command -> command.name().equals(first) ? command.path() : command.group())
                .distinct()
                .toList();
        return (similar.isEmpty() ? "" : "Similar commands: " + String.join(", ", similar) + ". ") + "\"" + Ctl.NAME
                + " --help\" lists all commands.";
    }

    /** One contributed command per line, with its summary. */
    static String contributed(List<? extends Command<?>> commands) {
        StringBuilder out = new StringBuilder();
        commands.forEach(command -> out.append(Ctl.NAME + " " + command.path() + " - " + command.summary() + "\n"));
        return out.toString();
    }

    /** One full command per line, groups included. */
    static String commands(List<Command<?>> commands) {
        StringBuilder out = new StringBuilder();
        commands.stream()
                .flatMap(command -> Stream.of(command.group(), command.path()))
                .distinct()
                .forEach(words -> out.append(Ctl.NAME + " " + words + "\n"));
        return out + Ctl.NAME + " help\n";
    }
}
