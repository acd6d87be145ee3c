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

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.felix.service.command.Process;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.CommandException;
import org.jspecify.annotations.Nullable;
import org.pinion.client.catalogue.Topics;

/** Commands in two words, as ipfs-cluster-ctl has them: {@code cluster:pin ls} is {@code cluster:pin-ls}. */
final class Group extends CompletedCommand {
    private static final Set<String> HELP_WORDS = Set.of("--help", "-h", "help");

    private final String name;
    private final Map<String, ClusterCommand> members = new TreeMap<>();

    /** The command that has the name of the group, which runs if no subcommand is given. */
    private @Nullable ClusterCommand own;

    private Group(String name) {
        this.name = name;
    }

    /** The groups that some commands make up. */
    static Collection<Group> of(List<ClusterCommand> commands) {
        Map<String, Group> groups = new TreeMap<>();
        for (ClusterCommand command : commands) {
            if (!command.verb().isEmpty()) {
                groups.computeIfAbsent(command.group(), Group::new).members.put(command.verb(), command);
            }
        }
        for (ClusterCommand command : commands) {
            Group group = groups.get(command.getName());
            if (group != null) {
                group.own = command;
            }
        }
        return groups.values();
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public String getDescription() {
        return isAlias()
                ? "Alias of " + SCOPE + ":" + currentName()
                : Objects.requireNonNullElse(Topics.summary(name), "Subcommands") + ": " + String.join(", ", verbs());
    }

    @Override
    boolean isAlias() {
        return members.values().stream().allMatch(ClusterCommand::isAlias) && (own == null || own.isAlias());
    }

    private String currentName() {
        return isAlias() ? members.values().iterator().next().command().group() : name;
    }

    private Stream<ClusterCommand> offered() {
        return members.values().stream().filter(member -> !member.isAlias() || isAlias());
    }

    private List<String> verbs() {
        return offered().map(ClusterCommand::verb).toList();
    }

    /** The page of the group, as in ctl. */
    String help() {
        return ClusterCommand.PAGES.group(
                currentName(), offered().map(ClusterCommand::command).toList());
    }

    boolean hasSameMembers(Group other) {
        return members.equals(other.members) && Objects.equals(own, other.own);
    }

    @Override
    public @Nullable Object execute(Session session, List<Object> arguments) throws Exception {
        String word = arguments.isEmpty() ? "" : String.valueOf(arguments.get(0));
        ClusterCommand member = members.get(word);
        // A command with the group's name has its own help, unless it only stands for one of the listed members.
        if (member == null && HELP_WORDS.contains(word) && (own == null || (own.isAlias() && !isAlias()))) {
            Process.Utils.current().out().print(help());
            return null;
        }
        if (member == null && own != null) {
            return own.execute(session, arguments);
        }
        if (member == null) {
            UnknownCommand.requireFeature(name + " " + word);
            ShellFailure wrong = ShellFailure.usage(unknown(word));
            throw new CommandException(String.valueOf(wrong.getMessage()), wrong);
        }
        return member.execute(session, arguments.subList(1, arguments.size()));
    }

    @Override
    List<String> candidatesAfter(List<String> before, String prefix) {
        if (before.isEmpty() && !prefix.startsWith("-")) {
            return verbs().stream().filter(verb -> verb.startsWith(prefix)).toList();
        }
        ClusterCommand member = before.isEmpty() ? null : members.get(before.get(0));
        if (member != null) {
            return member.candidatesAfter(before.subList(1, before.size()), prefix);
        }
        return own == null ? List.of() : own.candidatesAfter(before, prefix);
    }

    private String unknown(String verb) {
        if (ConfigCommands.POLICY_SET.equals(name + " " + verb)) {
            return "use cluster:config-set --cluster to change all peers as ctl does, or cluster:config-set to change this one";
        }
        return "cluster:" + name + " needs one of the subcommands " + String.join(", ", verbs())
                + (verb.isEmpty() ? "" : ", not \"" + verb + "\"");
    }
}
