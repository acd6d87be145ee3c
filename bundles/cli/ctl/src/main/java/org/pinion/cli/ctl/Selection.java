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
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.CommandRun;

/**
 * What the words of a command line select among some commands: a command, a group, or nothing.
 *
 * @param typed the one or two words that name it
 * @param command null for a group, and for unknown words
 * @param members the commands of the first word's group, unless the line selects one of them
 * @param help whether the line asks for help before its arguments
 * @param rest the options and arguments
 */
record Selection(
        List<String> typed,
        @Nullable Command<CommandRun> command,
        List<Command<?>> members,
        boolean help,
        List<String> rest) {

    /**
     * Selects by paths and aliases. Global options may stand between the two words.
     *
     * @param line begins with the first word of the command
     * @param helpBefore whether the word {@code help} preceded the line
     */
    static Selection of(List<Command<CommandRun>> commands, List<String> line, boolean helpBefore) {
        String first = line.get(0);
        List<String> rest = new ArrayList<>(line.subList(1, line.size()));
        Command<CommandRun> bare = spelled(commands, first);
        List<Command<?>> members = members(commands, first);
        if (members.isEmpty()) {
            return new Selection(List.of(first), bare, members, helpBefore, rest);
        }
        int at = GlobalOptions.countLeading(rest);
        boolean help = helpBefore;
        if (at < rest.size() && isHelp(rest.get(at))) {
            rest.remove(at);
            help = true;
        }
        if (at < rest.size()) {
            String second = rest.get(at);
            Command<CommandRun> member = spelled(commands, first + " " + second);
            boolean belongsToBare =
                    bare != null && (second.startsWith("-") || !bare.arguments().isEmpty());
            if (member != null || !belongsToBare) {
                rest.remove(at);
                return new Selection(List.of(first, second), member, member == null ? members : List.of(), help, rest);
            }
        }
        return new Selection(List.of(first), bare, members, help, rest);
    }

    /** Whether a word is the command or the option that asks for help. */
    static boolean isHelp(String word) {
        return List.of("help", "h", "--help", "-help", "--h", "-h").contains(word);
    }

    /** Whether the words name neither a command nor a group. */
    boolean isUnknown() {
        return command == null && (members.isEmpty() || typed.size() > 1);
    }

    private static @Nullable Command<CommandRun> spelled(List<Command<CommandRun>> commands, String words) {
        for (Command<CommandRun> command : commands) {
            if (command.spellings().contains(words)) {
                return command;
            }
        }
        return null;
    }

    /** A word that only aliases have stands for the group to which their commands have moved. */
    private static List<Command<?>> members(List<? extends Command<?>> commands, String first) {
        List<Command<?>> current = new ArrayList<>();
        List<Command<?>> renamed = new ArrayList<>();
        for (Command<?> command : commands) {
            if (command.path().startsWith(first + " ")) {
                current.add(command);
            }
            for (String alias : command.aliases()) {
                if (alias.split(" ", 2)[0].equals(first) && command.path().contains(" ")) {
                    renamed.add(command);
                    break;
                }
            }
        }
        return current.isEmpty() ? renamed : current;
    }
}
