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
package org.pinion.client.catalogue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands that every program has. Any thread. */
public final class Catalogue {
    private static final Set<String> GROUPS =
            Set.of("peers", "pin", "names", "state", "import", "config", "health", "ipfs");
    /** First words, in the order of the help. */
    private static final List<String> FIRST = List.of(
            "id",
            "peers",
            "add",
            "ls",
            "cat",
            "get",
            "pin",
            "publish",
            "names",
            "status",
            "recover",
            "sync",
            "state",
            "import",
            "config",
            "follower-template",
            "version",
            "health",
            "ipfs");

    private Catalogue() {}

    /** The first words of all commands, in the order of the help. */
    public static List<String> topLevel() {
        return FIRST;
    }

    /** What the commands of a group are for; null for words that are no group. */
    public static @Nullable String group(String name) {
        return GROUPS.contains(name) ? Topics.summary(name) : null;
    }

    /** All commands, in the order of the help. */
    public static List<Command<CommandRun>> all() {
        List<Command<CommandRun>> all = new ArrayList<>();
        FIRST.forEach(first -> all.addAll(beginningWith(first)));
        return all;
    }

    /** The commands whose path has that first word. Only their class is loaded, because a run needs one command. */
    public static List<Command<CommandRun>> beginningWith(String first) {
        List<Command<CommandRun>> some = switch (first) {
            case "id", "version", "peers", "follower-template" -> PeerCommands.all();
            case "config" ->
                Stream.concat(PolicyCommands.all().stream(), PeerCommands.all().stream())
                        .toList();
            case "pin" -> PinCommands.all();
            case "status", "recover", "sync" -> StatusCommands.all();
            case "state" -> StateCommands.all();
            case "import" -> ImportCommands.all();
            case "health", "ipfs" -> HealthCommands.all();
            case "publish" -> List.of(PublishCommand.command());
            case "names" -> NameCommands.all();
            case "add" -> List.of(AddCommand.command());
            case "ls", "cat", "get" -> ContentCommands.all();
            default -> List.of();
        };
        List<Command<CommandRun>> found = new ArrayList<>();
        for (Command<CommandRun> command : some) {
            if (command.group().equals(first)) {
                found.add(command);
            }
        }
        return found;
    }
}
