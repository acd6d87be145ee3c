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
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.CommandException;
import org.jspecify.annotations.Nullable;
import org.pinion.client.catalogue.Catalogue;

/** Commands in two words, as ipfs-cluster-ctl has them: {@code cluster:pin ls} is {@code cluster:pin-ls}. */
final class Group extends CompletedCommand {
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
            String path = command.command().path();
            if (path.replace(' ', '-').equals(command.getName()) && path.indexOf(' ') > 0) {
                groups.computeIfAbsent(command.command().group(), Group::new)
                        .members
                        .put(command.command().name(), command);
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
        return Objects.requireNonNullElse(Catalogue.group(name), "Contributed commands") + ": "
                + String.join(", ", members.keySet());
    }

    boolean hasSameMembers(Group other) {
        return members.equals(other.members) && Objects.equals(own, other.own);
    }

    @Override
    public @Nullable Object execute(Session session, List<Object> arguments) throws Exception {
        String word = arguments.isEmpty() ? "" : String.valueOf(arguments.get(0));
        ClusterCommand member = members.get(word);
        if (member == null && own != null) {
            return own.execute(session, arguments);
        }
        if (member == null) {
            UnknownCommand.requireFeature(name + " " + word);
            ShellFailure wrong = ShellFailure.usage("cluster:" + name + " needs one of the subcommands "
                    + String.join(", ", members.keySet()) + (word.isEmpty() ? "" : ", not \"" + word + "\""));
            throw new CommandException(String.valueOf(wrong.getMessage()), wrong);
        }
        return member.execute(session, arguments.subList(1, arguments.size()));
    }

    @Override
    List<String> candidates(String[] words, int index, int position) {
        String full = SCOPE + ":" + name;
        String word = index < words.length ? words[index] : "";
        String prefix = word.substring(0, Math.min(position, word.length()));
        if (index == 0) {
            return full.startsWith(prefix) ? List.of(full) : List.of();
        }
        if (!(words[0].equals(full) || words[0].equals(name))) {
            return List.of();
        }
        if (index == 1) {
            return members.keySet().stream()
                    .filter(member -> member.startsWith(prefix))
                    .toList();
        }
        ClusterCommand member = members.get(words[1]);
        if (member == null) {
            return List.of();
        }
        List<String> inner = new ArrayList<>(Arrays.asList(words).subList(1, words.length));
        inner.set(0, member.getName());
        return member.candidates(inner.toArray(String[]::new), index - 1, position);
    }
}
