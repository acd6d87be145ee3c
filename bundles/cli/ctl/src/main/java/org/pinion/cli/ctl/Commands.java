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

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ClusterClient;
import org.pinion.client.catalogue.Catalogue;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.ContributedCommand;
import org.pinion.client.command.Option;
import org.pinion.client.command.Options;

/** The commands that this program knows without a peer: the catalogue, its own, and those of the distribution's bundles. */
final class Commands {
    private static final String LIST = "commands";

    /** The first words of the commands that only this program has. */
    private static final List<String> OWN = List.of("login", "logout", "console", "contexts", Completion.NAME, LIST);

    private final @Nullable Path distribution;

    /** Without a distribution, the commands of all bundles have to come from the peer. */
    Commands(@Nullable Path distribution) {
        this.distribution = distribution;
    }

    /** The commands with logic of their own whose path has that first word. It reads no file. */
    List<Command<CommandRun>> builtIn(String first) {
        return switch (first) {
            case Completion.NAME -> List.of(Completion.command());
            case LIST -> List.of(list());
            default ->
                OWN.contains(first)
                        ? ContextCommands.all().stream()
                                .filter(command -> command.group().equals(first))
                                .toList()
                        : Catalogue.beginningWith(first);
        };
    }

    /** All commands whose path or alias has that first word. */
    List<Command<CommandRun>> beginningWith(String first) {
        List<Command<CommandRun>> all = new ArrayList<>(builtIn(first));
        if (distribution != null) {
            all.addAll(new ShippedCommands(distribution).beginningWith(first));
        }
        return all;
    }

    /** Every command once, those of the catalogue's groups first. */
    List<Command<?>> all() {
        Set<String> words = new LinkedHashSet<>(Catalogue.topLevel());
        if (distribution != null) {
            words.addAll(new ShippedCommands(distribution).firstWords());
        }
        words.addAll(OWN);
        List<Command<?>> all = new ArrayList<>();
        for (String first : words) {
            beginningWith(first).stream()
                    .filter(command -> command.group().equals(first))
                    .forEach(all::add);
        }
        return all;
    }

    /** Whether a run sends requests to the peer that the global options choose. The others work with a broken context file. */
    static boolean needsPeer(Command<?> command, Options parsed) {
        return !OWN.contains(command.group()) || command.group().equals("console") || parsed.flag("contributed");
    }

    private Command<CommandRun> list() {
        return new Command<>(
                LIST,
                List.of(),
                "Lists all commands",
                "",
                List.of(
                        Example.of("{}", "lists the commands of this program, one per line"),
                        Example.of(
                                "{} --contributed",
                                "lists the commands of the peer's bundles, including third-party ones")),
                List.of(Option.flag("ask the peer for the commands of its bundles instead", "contributed")),
                call -> call.output()
                        .raw(
                                call.flag("contributed")
                                        ? Help.contributed(contributed(call.client()))
                                        : Help.commands(all())));
    }

    /** Requests the commands that bundles on the peer contribute, without those whose words this program takes. */
    static List<Command<CommandRun>> contributed(ClusterClient client) {
        return ContributedCommand.fetch(client).stream()
                .map(ContributedCommand::toCommand)
                .filter(command -> !OWN.contains(command.group()) && !Selection.isHelp(command.group()))
                .toList();
    }
}
