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
import org.jspecify.annotations.Nullable;
import org.pinion.client.ClusterClient;
import org.pinion.client.catalogue.Catalogue;
import org.pinion.client.catalogue.ClientRun;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.ContributedCommand;
import org.pinion.client.command.Option;

/** The catalogue, and the commands that only this program has. */
final class Commands {
    /** Lists the others, and is not shown among them, as in the reference. */
    static final String LIST = "commands";

    private static final Option HELP = Option.flag("show help", "help", "h");

    private Commands() {}

    static List<String> topLevel() {
        List<String> all = new ArrayList<>(Catalogue.topLevel());
        all.addAll(List.of("login", "logout", ContextCommands.GROUP, Completion.NAME));
        return all;
    }

    static boolean isGroup(String name) {
        return name.equals(ContextCommands.GROUP) || Catalogue.group(name) != null;
    }

    static String summary(String name) {
        String group = name.equals(ContextCommands.GROUP) ? ContextCommands.SUMMARY : Catalogue.group(name);
        return group == null ? beginningWith(name).get(0).summary() : group;
    }

    /** The members of a group, or the command of that name. */
    static List<? extends Command<? super ClientRun>> beginningWith(String name) {
        return switch (name) {
            case Completion.NAME -> List.of(Completion.command());
            case "login", "logout", ContextCommands.GROUP ->
                ContextCommands.all().stream()
                        .filter(command -> command.group().equals(name))
                        .toList();
            case LIST -> List.of(list());
            default -> Catalogue.beginningWith(name);
        };
    }

    private static Command<ClientRun> list() {
        return new Command<>(
                LIST,
                List.of(),
                "List all commands",
                "",
                List.of(
                        Example.of("{}", "lists the built-in commands, one per line"),
                        Example.of("{} --contributed", "lists the commands that bundles on the peer contribute")),
                List.of(Option.flag("list the commands that bundles on the peer contribute instead", "contributed")),
                call -> call.output()
                        .raw(
                                call.flag("contributed")
                                        ? Help.contributed(contributed(call.client()))
                                        : Help.commands()));
    }

    /** Requests the commands that bundles on the peer contribute, without those whose words this program takes. */
    static List<Command<ClientRun>> contributed(ClusterClient client) {
        return ContributedCommand.fetch(client).stream()
                .map(ContributedCommand::toCommand)
                .filter(command -> !List.of(LIST, Completion.NAME, "help", "h").contains(command.group()))
                .toList();
    }

    static List<Command<?>> all() {
        List<Command<?>> all = new ArrayList<>();
        topLevel().forEach(name -> all.addAll(beginningWith(name)));
        all.add(list());
        return all;
    }

    /** The options of a command, and the one that all have. */
    static List<Option> options(Command<?> command) {
        List<Option> options = new ArrayList<>(command.options());
        options.add(HELP);
        return options;
    }

    static @Nullable Command<? super ClientRun> find(String path) {
        for (Command<? super ClientRun> command : beginningWith(path.split(" ", 2)[0])) {
            if (command.path().equals(path)) {
                return command;
            }
        }
        return null;
    }
}
