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
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.HelpPage;
import org.pinion.client.catalogue.Topics;
import org.pinion.client.command.HelpText;
import org.pinion.client.command.Option;
import org.pinion.spi.cluster.internal.Versions;

/** Help texts; no line is longer than 120 columns. */
final class Help {
    private static final HelpText FORM = new HelpText(118, 38);
    private static final HelpPage PAGE = new HelpPage(FORM, path -> Ctl.NAME + " " + path, true);

    private static final HelpText FIRST_FORM = new HelpText(100, 17);
    private static final HelpText PATHS_FORM = new HelpText(118, 28);

    static final String ALL = "--all";
    static final String OPTIONS = "options";
    static final String OTHER = "other";

    static final String SUMMARY = "Shows the options and examples of a command";

    private static final Option HELP =
            Option.flag("show help; global options, such as --enc json, work here too", "help", "h");

    private static final String ABOUT = """
            Sends requests to the REST API of one cluster peer: the one on this machine, unless "login" or --host names \
            another. "ipfs-cluster-service init --private" and "ipfs-cluster-service daemon" start a first peer.
            An address that ends in /p2p/<peer id>, or a /dnsaddr, is reached over libp2p. If the cluster's own host serves \
            the API, --secret must give the cluster secret.
            Third-party bundles on the peer can add commands; "help other" lists them.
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

    /** The words after {@code help} that name no command. */
    static List<String> topics() {
        return Stream.concat(Topics.tasks().stream().map(Topics.Task::topic), Stream.of(OTHER, OPTIONS, ALL))
                .toList();
    }

    /** The first screen, with the commands for the daily work. */
    static String firstScreen(Commands commands) {
        StringBuilder out =
                head("To start a first peer: ipfs-cluster-service init --private && ipfs-cluster-service daemon");
        out.append("\nCOMMANDS:\n");
        for (String word : Topics.daily()) {
            List<? extends Command<?>> members = commands.beginningWith(word);
            if (!members.isEmpty()) {
                FIRST_FORM.row(out, word, HelpPage.summary(members));
            }
        }
        out.append("\nEXAMPLES:\n   ").append(Ctl.NAME).append(" add -r --name photos ./photos\n");
        out.append("\nMORE HELP:\n");
        FIRST_FORM.row(out, "help COMMAND", SUMMARY);
        FIRST_FORM.row(
                out,
                "help TOPIC",
                "Lists the commands of a topic: "
                        + Topics.tasks().stream().map(Topics.Task::topic).collect(Collectors.joining(", ")) + ", "
                        + OTHER);
        FIRST_FORM.row(out, "help " + ALL, "Lists all commands");
        out.append("\nGLOBAL OPTIONS:\n");
        FIRST_FORM.paragraphs(
                out, "--host chooses the peer, and --enc json prints JSON. \"help options\" has the others.");
        return out.toString();
    }

    /** Every command and every global option. */
    static String all(List<Command<?>> commands) {
        StringBuilder out = head(ABOUT).append(PAGE.byTask(commands));
        PAGE.listForm().row(out, "help, h", SUMMARY);
        return out + globalOptions() + FIRST_STEPS;
    }

    /** What all commands share. */
    static String options() {
        return head(ABOUT) + globalOptions();
    }

    /** The commands of one of the {@link Topics#tasks}; {@link #OTHER} has those that belong to none. */
    static String topic(String topic, List<? extends Command<?>> commands) {
        List<String> words = Topics.tasks().stream()
                .filter(task -> topic.equals(OTHER) || task.topic().equals(topic))
                .flatMap(task -> task.words().stream())
                .toList();
        StringBuilder out = new StringBuilder(topic.toUpperCase(Locale.ROOT) + " COMMANDS:\n");
        commands.stream()
                .filter(command -> words.contains(command.group()) != topic.equals(OTHER))
                .sorted(Comparator.comparingInt(command -> words.indexOf(command.group())))
                .forEach(command -> PATHS_FORM.row(out, command.path(), command.summary()));
        return out + "\n\"" + Ctl.NAME + " help COMMAND\" shows the options and examples of a command.\n";
    }

    private static StringBuilder head(String description) {
        StringBuilder out = new StringBuilder();
        out.append("NAME:\n   ").append(Ctl.NAME).append(" - talk to a cluster peer's REST API\n\n");
        out.append("USAGE:\n   ").append(Ctl.NAME).append(" [global options] command [options] [arguments]\n\n");
        out.append("VERSION:\n   ").append(Versions.FULL).append("\n\n");
        out.append("DESCRIPTION:\n");
        FORM.paragraphs(out, description);
        return out;
    }

    private static String globalOptions() {
        StringBuilder out = new StringBuilder("\nGLOBAL OPTIONS:\n");
        Ctl.GLOBAL.forEach(option -> FORM.option(out, option));
        return out.toString();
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

    /** Proposes command lines; empty if there are none. */
    static String meant(List<String> lines) {
        StringBuilder out = new StringBuilder();
        if (!lines.isEmpty()) {
            out.append(lines.size() == 1 ? "Did you mean this?\n" : "Did you mean one of these?\n");
            lines.forEach(line -> out.append("   ").append(line).append('\n'));
        }
        return out.toString();
    }

    /** Says where the commands are listed, for words that name none. */
    static String whereToLook(Selection unknown) {
        if (unknown.members().isEmpty()) {
            return "\"" + Ctl.NAME + " help " + ALL + "\" lists all commands.";
        }
        return "\"" + unknown.members().get(0).group() + "\" has the commands "
                + String.join(
                        ", ", unknown.members().stream().map(Command::name).toList()) + ".";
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
