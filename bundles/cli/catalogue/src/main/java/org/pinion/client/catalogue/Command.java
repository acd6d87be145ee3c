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

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.pinion.client.command.Option;

/**
 * One command as data: its words, its help, what completes it, and what it does. Any thread.
 *
 * @param <C> the runs that it needs: {@link CommandRun} where every program has it
 * @param path its words, for example {@code pin add}
 * @param arguments in their order
 * @param summary one line
 * @param description paragraphs for the help; empty = the summary says it all
 * @param examples the first one is the most usual
 * @param options its options, without those that a program gives to all its commands
 * @param action what it does
 * @param aliases other spellings of the whole path, which the help and the completion leave out
 */
public record Command<C extends CommandRun>(
        String path,
        List<Argument> arguments,
        String summary,
        String description,
        List<Example> examples,
        List<Option> options,
        Action<C> action,
        List<String> aliases) {
    /** Copies the lists. */
    public Command {
        arguments = List.copyOf(arguments);
        examples = List.copyOf(examples);
        options = List.copyOf(options);
        aliases = List.copyOf(aliases);
    }

    /** A command without aliases. */
    public Command(
            String path,
            List<Argument> arguments,
            String summary,
            String description,
            List<Example> examples,
            List<Option> options,
            Action<C> action) {
        this(path, arguments, summary, description, examples, options, action, List.of());
    }

    /**
     * What a command does.
     *
     * @param <C> the runs that it needs
     */
    public interface Action<C extends CommandRun> {
        /** Runs with parsed words. */
        void run(C call) throws IOException;
    }

    /**
     * An argument.
     *
     * @param name for the help
     * @param required whether the command needs it
     * @param many whether all that follow are the same
     * @param source what completes it
     */
    public record Argument(String name, boolean required, boolean many, Source source) {
        /** One that the command needs. */
        public static Argument one(String name, Source source) {
            return new Argument(name, true, false, source);
        }

        /** One that can be left out. */
        public static Argument perhaps(String name, Source source) {
            return new Argument(name, false, false, source);
        }

        /** One, and any number of the same. */
        public static Argument some(String name, Source source) {
            return new Argument(name, true, true, source);
        }

        /** Any number of the same. */
        public static Argument any(String name, Source source) {
            return new Argument(name, false, true, source);
        }

        /** As it stands in a line of usage. */
        String shown() {
            String more = many ? "..." : "";
            return required ? "<" + name + ">" + more : "[" + name + more + "]";
        }
    }

    /**
     * A line that uses a command.
     *
     * @param line with {@code {}} where the command stands, as its program spells it
     * @param remark what it does
     * @param outside whether it needs the shell of the system, for example to pipe into another program
     */
    public record Example(String line, String remark, boolean outside) {
        /** One that works everywhere. */
        public static Example of(String line, String remark) {
            return new Example(line, remark, false);
        }

        /** One for the shell of the system. */
        public static Example outside(String line, String remark) {
            return new Example(line, remark, true);
        }

        /** The line with the command as a program spells it. */
        public String with(String command) {
            return line.replace("{}", command);
        }
    }

    /** The first of the words that it has no use for; empty = there is none. */
    public String surplus(List<String> words) {
        return words.size() <= arguments.size() || arguments.stream().anyMatch(Argument::many)
                ? ""
                : words.get(arguments.size());
    }

    /** The first word: the command itself, or the group that it is in. */
    public String group() {
        int blank = path.indexOf(' ');
        return blank < 0 ? path : path.substring(0, blank);
    }

    /** The last word. */
    public String name() {
        return path.substring(path.lastIndexOf(' ') + 1);
    }

    /** The path, followed by the aliases. */
    public List<String> spellings() {
        List<String> all = new ArrayList<>(aliases);
        all.add(0, path);
        return all;
    }

    /** What follows the path in a line of usage, such as {@code [options] <name>}. */
    public String usage() {
        StringBuilder usage = new StringBuilder("[options]");
        arguments.forEach(argument -> usage.append(' ').append(argument.shown()));
        return usage.toString();
    }

    /** This command with another action. */
    public Command<C> withAction(Action<C> other) {
        return new Command<>(path, arguments, summary, description, examples, options, other, aliases);
    }
}
