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

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.karaf.shell.api.console.Registry;
import org.pinion.client.catalogue.Catalogue;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.ContributedCommand;
import org.pinion.client.catalogue.Encoding;
import org.pinion.client.command.Option;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@code cluster:*} commands in the shell's registry: the built-in ones, the contributed ones, and their groups. */
final class CommandTable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cli.shell");
    private static final List<Option> COMMON = List.of(Encoding.option());

    /** The aliases that ctl does not have. */
    private static final Map<String, String> ALIASES = Map.of(
            "pin ls", "allocations", "health graph", "graph", "health metrics", "metrics", "health raft", "raft");

    private final Registry registry;
    private final CommandContext context;
    private final List<ClusterCommand> builtIn;
    private Map<ContributedCommand, List<ClusterCommand>> contributed = Map.of();
    private Map<String, CompletedCommand> registered = Map.of();
    private volatile List<? extends Command<?>> offered = List.of();
    private boolean closed;

    /** Registers the built-in commands. */
    CommandTable(Registry registry, CommandContext context) {
        this.registry = registry;
        this.context = context;
        this.builtIn = builtIn(context);
        builtIn.add(new ClusterCommand("commands", listing(), List.of(), context));
        update(List.of());
    }

    /** The commands of the catalogue and those that only the shell has, each under a name of one word. */
    static List<ClusterCommand> builtIn(CommandContext context) {
        List<ClusterCommand> all = new ArrayList<>();
        // The shell's own config-set has this name, and offers the catalogue's command as a flag.
        Catalogue.all().stream()
                .filter(command -> !command.path().equals(ConfigCommands.POLICY_SET))
                .forEach(command -> all.addAll(spellings(command, COMMON, context)));
        own().forEach(command -> all.addAll(spellings(command, List.of(), context)));
        return all;
    }

    /** The commands that only the shell has. */
    static List<Command<ShellCall>> own() {
        List<Command<ShellCall>> own = new ArrayList<>(ConfigCommands.all());
        own.add(0, MemberCommand.add());
        own.add(EventsCommand.command());
        return own;
    }

    /** It is not named help, because the shell would then run it in place of Karaf's {@code help}. */
    private Command<ShellCall> listing() {
        return new Command<>(
                "commands",
                List.of(),
                "Lists the commands of this peer by task",
                "",
                List.of(Example.of("{}", "lists the commands")),
                List.of(),
                call -> call.print(
                        "Type cluster: before a command, as in \"cluster:pin ls\". With --help, it shows options and examples.\n"
                                + ClusterCommand.PAGES.byTask(offered)));
    }

    /** The command under its path, and then under each of its aliases. */
    private static List<ClusterCommand> spellings(
            Command<? super ShellCall> command, List<Option> common, CommandContext context) {
        return Stream.of(
                        Stream.of(command.path()),
                        command.aliases().stream(),
                        Stream.ofNullable(ALIASES.get(command.path())))
                .flatMap(words -> words)
                .map(words -> new ClusterCommand(words, command, common, context))
                .toList();
    }

    /** Replaces the contributed commands. Those that did not change stay registered throughout. */
    synchronized void update(List<ContributedCommand> declarations) {
        if (closed) {
            return;
        }
        List<ClusterCommand> all = new ArrayList<>(builtIn);
        Map<ContributedCommand, List<ClusterCommand>> current = new HashMap<>();
        List<ClusterCommand> aliases = new ArrayList<>();
        for (ContributedCommand declared : declarations) {
            List<ClusterCommand> known = contributed.get(declared);
            List<ClusterCommand> spellings = known != null ? known : spellings(declared.toCommand(), COMMON, context);
            current.put(declared, spellings);
            if (!declared.isShadowed() && isFree(spellings.get(0), all)) {
                all.add(spellings.get(0));
                aliases.addAll(spellings.subList(1, spellings.size()));
            } else if (known == null) {
                LOG.warn(
                        "the shell does not offer the command \"{}\" of {} {}: its name is taken; give it other words",
                        declared.form().words(),
                        declared.method(),
                        declared.path());
            }
        }
        // Aliases come last, so that none takes the name of a command.
        for (ClusterCommand alias : aliases) {
            if (isFree(alias, all)) {
                all.add(alias);
            }
        }
        contributed = current;
        offered = all.stream()
                .filter(command -> !command.isAlias())
                .map(ClusterCommand::command)
                .toList();
        Map<String, CompletedCommand> wanted = new LinkedHashMap<>();
        all.forEach(command -> wanted.put(command.getName(), command));
        for (Group group : Group.of(all)) {
            boolean same = registered.get(group.getName()) instanceof Group old && old.hasSameMembers(group);
            wanted.put(group.getName(), same ? registered.get(group.getName()) : group);
        }
        register(wanted);
    }

    /** Commands and groups share one namespace, but a contributed command may have contributed subcommands. */
    private boolean isFree(ClusterCommand command, List<ClusterCommand> others) {
        String name = command.getName();
        String group = command.group();
        return others.stream().noneMatch(other -> other.getName().equals(name))
                && builtIn.stream()
                        .noneMatch(other ->
                                other.group().equals(name) || other.getName().equals(group));
    }

    /** Karaf unregisters by name, so an old command has to go before its replacement comes. */
    private void register(Map<String, CompletedCommand> wanted) {
        Map<String, CompletedCommand> before = registered;
        before.forEach((name, command) -> {
            if (!Objects.equals(wanted.get(name), command)) {
                registry.unregister(command);
            }
        });
        wanted.forEach((name, command) -> {
            if (!Objects.equals(before.get(name), command)) {
                registry.register(command);
            }
        });
        registered = wanted;
    }

    /** Unregisters all commands. */
    synchronized void close() {
        closed = true;
        register(Map.of());
    }
}
