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

import java.util.List;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.HelpPage;
import org.pinion.client.command.HelpText;
import org.pinion.client.command.Option;
import org.pinion.spi.cluster.Versions;

/** Help texts; no line is longer than 120 columns. */
final class Help {
    private static final HelpText FORM = new HelpText(118, 38);
    private static final HelpPage PAGE = new HelpPage(FORM, path -> Ctl.NAME + " " + path, true);

    private static final String ABOUT = """
            Sends a request to the REST API of one cluster peer and prints the response. The default address is \
            /ip4/127.0.0.1/tcp/9094. --host names another address, or several separated by commas, which are tried in \
            order. All addresses of a DNS name are tried.
            An address that ends in /p2p/<peer id>, or a /dnsaddr, is reached over libp2p, which encrypts the connection \
            and authenticates the peer. If the API is served by the cluster's own host, --secret must give the cluster secret.
            Bundles on the peer contribute more commands, such as "peers drain", repair, rebalance, usage, explain, scrub, \
            trash and failed; "commands --contributed" lists them.
            Exit codes: 0 success, 1 invalid arguments or no usable response, 2 the API returned an error, 3 unknown \
            command, 62 the wait timed out.
            """;

    private Help() {}

    static String program(List<Option> global) {
        StringBuilder out = new StringBuilder();
        out.append("NAME:\n   ").append(Ctl.NAME).append(" - talk to a cluster peer's REST API\n\n");
        out.append("USAGE:\n   ").append(Ctl.NAME).append(" [global options] command [options] [arguments]\n\n");
        out.append("VERSION:\n   ").append(Versions.FULL).append("\n\n");
        out.append("DESCRIPTION:\n");
        FORM.paragraphs(out, ABOUT);
        out.append("\nCOMMANDS:\n");
        for (String name : Commands.topLevel()) {
            FORM.row(out, name, Commands.summary(name));
        }
        FORM.row(out, "help, h", "Show help for a command");
        out.append("\nGLOBAL OPTIONS:\n");
        global.forEach(option -> FORM.option(out, option));
        return out.toString();
    }

    static String group(String name) {
        return group(name, Commands.summary(name), Commands.beginningWith(name));
    }

    static String group(String name, String summary, List<? extends Command<?>> members) {
        StringBuilder out = new StringBuilder(PAGE.head(name, summary, " command [options] [arguments]"));
        out.append("\nCOMMANDS:\n");
        for (Command<?> command : members) {
            FORM.row(out, command.name(), command.summary());
        }
        return out.toString();
    }

    static String command(Command<?> command) {
        return PAGE.of(command, Commands.options(command));
    }

    /** One contributed command per line, with its summary. */
    static String contributed(List<? extends Command<?>> commands) {
        StringBuilder out = new StringBuilder();
        commands.forEach(command -> out.append(Ctl.NAME + " " + command.path() + " - " + command.summary() + "\n"));
        return out.toString();
    }

    /** One full command per line, groups included. */
    static String commands() {
        StringBuilder out = new StringBuilder();
        for (String name : Commands.topLevel()) {
            out.append(Ctl.NAME).append(' ').append(name).append('\n');
            if (Commands.isGroup(name)) {
                for (Command<?> command : Commands.beginningWith(name)) {
                    out.append(Ctl.NAME).append(' ').append(command.path()).append('\n');
                }
            }
        }
        return out.append(Ctl.NAME + " " + Commands.LIST + "\n" + Ctl.NAME + " help\n")
                .toString();
    }
}
