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
import java.util.stream.Stream;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.command.Option;
import org.pinion.client.command.Options;

/**
 * Completes a word that follows the name of a command: an option, its value or an argument. Any thread.
 *
 * @param arguments the arguments of the command
 * @param options its options, including those of the program
 * @param values looks up the values that the declaration does not list
 */
public record WordCompleter(List<Argument> arguments, List<Option> options, Values values) {
    /** Looks up the values of a source. May block for a bounded time. */
    public interface Values {
        /**
         * Returns some values that begin with a prefix, or none if the source is unavailable.
         *
         * @param previous the preceding argument; empty for the first argument and for the value of an option
         */
        List<String> of(Source source, String prefix, String previous);
    }

    /**
     * Returns the words that can replace a prefix.
     *
     * @param before the words between the name of the command and the prefix
     */
    public List<String> complete(List<String> before, String prefix) {
        List<String> given = new ArrayList<>();
        Option waiting = null;
        boolean optionsEnded = false;
        for (String word : before) {
            Option option = optionsEnded ? null : Options.named(options, word);
            if (waiting != null) {
                waiting = null;
            } else if (option != null) {
                waiting = option.isFlag() || word.contains("=") ? null : option;
            } else if (!optionsEnded && word.equals("--")) {
                optionsEnded = true;
            } else {
                given.add(word);
            }
        }
        if (waiting != null) {
            return value(waiting, prefix);
        }
        return !optionsEnded && prefix.startsWith("-") ? option(prefix) : argument(given, prefix);
    }

    private List<String> option(String prefix) {
        int start = prefix.indexOf('=') + 1;
        Option named = Options.named(options, prefix);
        if (named != null && start > 0) {
            return prepend(prefix.substring(0, start), value(named, prefix.substring(start)));
        }
        List<String> shown =
                matching(options.stream().map(option -> option.dashed().get(0)), prefix);
        return shown.isEmpty()
                ? matching(options.stream().flatMap(option -> option.dashedHidden().stream()), prefix)
                : shown;
    }

    private static List<String> matching(Stream<String> names, String prefix) {
        return names.filter(name -> name.startsWith(prefix)).distinct().toList();
    }

    /** Listed words and peers may be separated by commas, and then the last one is completed. */
    private List<String> value(Option option, String prefix) {
        Source source = Source.of(option);
        int start = option.words().isEmpty() && source != Source.PEER ? 0 : prefix.lastIndexOf(',') + 1;
        String last = prefix.substring(start);
        List<String> found = option.words().isEmpty()
                ? values.of(source, last, "")
                : option.words().stream().filter(word -> word.startsWith(last)).toList();
        return prepend(prefix.substring(0, start), found);
    }

    private List<String> argument(List<String> given, String prefix) {
        int last = arguments.size() - 1;
        if (last < 0 || (given.size() > last && !arguments.get(last).many())) {
            return List.of();
        }
        Source source = arguments.get(Math.min(given.size(), last)).source();
        return values.of(source, prefix, given.isEmpty() ? "" : given.get(given.size() - 1));
    }

    private static List<String> prepend(String head, List<String> words) {
        return words.stream().map(head::concat).toList();
    }
}
