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

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.command.Option;
import org.pinion.client.command.Options;

/**
 * Finds the empty arguments and option values of a command line. A script's unset variable produces them, and a command would take one for a
 * missing word, which often selects everything. Pure.
 */
public final class EmptyWords {
    /** Their empty value selects nothing more: it is the start of a list, no preferred peer, or no credential. */
    private static final Set<String> HARMLESS_OPTIONS = Set.of("after", "allocations", "secret", "token");

    /** As in IPFS Cluster, an empty {@code --name} makes a pin without a name. */
    private static final Set<String> NAMING_COMMANDS = Set.of("add", "pin add");

    /** The argument of a setting, which can be an empty text. */
    private static final String VALUE = "value";

    private EmptyWords() {}

    /** Why a line has to be refused, if one of its arguments or a value of these options is empty. */
    public static Optional<String> refusal(Command<?> command, List<Option> options, Options parsed) {
        for (Option option : options) {
            String name = option.name();
            boolean isHarmless = HARMLESS_OPTIONS.contains(name)
                    || (name.equals("name") && NAMING_COMMANDS.contains(command.path()));
            if (!isHarmless && parsed.values(name).contains("")) {
                return refusal(command, "--" + name);
            }
        }
        List<Argument> declared = command.arguments();
        int at = parsed.arguments().indexOf("");
        if (at < 0) {
            return Optional.empty();
        }
        String name = declared.isEmpty()
                ? "argument"
                : declared.get(Math.min(at, declared.size() - 1)).name();
        return name.equals(VALUE) ? Optional.empty() : refusal(command, "<" + name + ">");
    }

    private static Optional<String> refusal(Command<?> command, String word) {
        return Optional.of(word + " is empty, so " + command.path() + " was not run; give it a value, or leave it out");
    }
}
