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
import org.pinion.client.catalogue.Command;
import org.pinion.client.command.Option;
import org.pinion.client.command.Options;

/** Lets the {@link Ctl#GLOBAL} options follow a command too. */
final class GlobalOptions {
    /** The options that do not decide which peer is asked, or as whom. */
    private static final List<String> LOCAL = List.of("encoding", "timeout", "debug", "help");

    private GlobalOptions() {}

    /**
     * The global options that may follow a command, under the names that its own options leave free.
     *
     * @param connected whether the command came from a peer, so that the connection is already chosen
     */
    static List<Option> after(Command<?> command, boolean connected) {
        // After a command, -f reads as "force", and must not send credentials without TLS.
        List<String> taken = new ArrayList<>(List.of("f", "version"));
        for (Option own : command.options()) {
            taken.addAll(own.names());
        }
        List<Option> free = new ArrayList<>();
        for (Option option : Ctl.GLOBAL) {
            if (!taken.contains(option.name()) && (!connected || LOCAL.contains(option.name()))) {
                free.add(option.without(taken));
            }
        }
        return free;
    }

    /** The global options of the whole line. Those of {@code trailing} that {@code after} has replace earlier values. */
    static Options merge(Options before, Options after, List<Option> trailing) {
        List<String> words = words(before, Ctl.GLOBAL);
        words.addAll(words(after, trailing));
        return Options.before(Ctl.GLOBAL, words, UsageException.ERRORS);
    }

    /** Those of the options that were given, as words of a command line. */
    static List<String> words(Options parsed, List<Option> options) {
        List<String> words = new ArrayList<>();
        for (Option option : options) {
            for (String value : parsed.values(option.name())) {
                words.add("--" + option.name() + "=" + value);
            }
        }
        return words;
    }

    /** How many of the first words are global options and their values, up to one that asks for help. */
    static int countLeading(List<String> words) {
        int at = 0;
        while (at < words.size()) {
            Option option = Options.named(Ctl.GLOBAL, words.get(at));
            if (option == null || option.name().equals("help")) {
                return at;
            }
            at += option.isFlag() || words.get(at).contains("=") ? 1 : 2;
        }
        return words.size();
    }

    /** Whether a word is an option that decides which peer is asked, or as whom. */
    static boolean choosesConnection(String word) {
        Option option = Options.named(Ctl.GLOBAL, word);
        return option != null && !LOCAL.contains(option.name());
    }
}
