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
package org.pinion.cli.launcher;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Turns the forms that Go's flag package takes ({@code -name}, {@code --flag=false}) into the usual ones, and separates combined
 * options of one letter.
 */
final class Arguments {
    private static final Set<String> TRUE = Set.of("1", "t", "T", "TRUE", "true", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "FALSE", "false", "False");

    private final Map<String, OptionSpec> options = new HashMap<>();

    Arguments(CommandLine program) {
        collect(program);
    }

    private void collect(CommandLine command) {
        for (OptionSpec option : command.getCommandSpec().options()) {
            for (String name : option.names()) {
                options.merge(name, option, (one, other) -> isFlag(one) ? other : one);
            }
        }
        command.getSubcommands().values().forEach(this::collect);
    }

    private static boolean isFlag(OptionSpec option) {
        return option.type() == boolean.class;
    }

    /**
     * The arguments in the usual form.
     *
     * @throws IllegalArgumentException if a flag's value is neither true nor false
     */
    String[] normal(String... arguments) {
        List<String> normal = new ArrayList<>();
        boolean end = false;
        for (String argument : arguments) {
            end |= argument.equals("--");
            if (end || !argument.startsWith("-") || argument.length() < 2) {
                normal.add(argument);
            } else {
                separate(argument).forEach(option -> normal.addAll(one(option)));
            }
        }
        return normal.toArray(String[]::new);
    }

    /** The name of a long option wins over a combination. Only the last of combined options may take a value. */
    private List<String> separate(String argument) {
        String name = argument.split("=", 2)[0];
        if (name.length() < 3 || name.startsWith("--") || options.containsKey("-" + name)) {
            return List.of(argument);
        }
        List<String> separated = new ArrayList<>();
        for (int i = 1; i < name.length(); i++) {
            OptionSpec option = options.get("-" + name.charAt(i));
            boolean last = i == name.length() - 1;
            if (option == null || (!last && !isFlag(option))) {
                return List.of(argument);
            }
            separated.add("-" + (last ? argument.substring(i) : name.charAt(i)));
        }
        return separated;
    }

    private List<String> one(String argument) {
        int equals = argument.indexOf('=');
        String name = equals < 0 ? argument : argument.substring(0, equals);
        if (!options.containsKey(name) && options.containsKey("-" + name)) {
            name = "-" + name;
        } else if (!options.containsKey(name) && name.startsWith("--") && options.containsKey(name.substring(1))) {
            name = name.substring(1);
        }
        OptionSpec option = options.get(name);
        if (equals < 0 || option == null) {
            return List.of(equals < 0 ? name : name + argument.substring(equals));
        }
        String value = argument.substring(equals + 1);
        if (!isFlag(option)) {
            return name.startsWith("--") ? List.of(name + "=" + value) : Arrays.asList(name, value);
        }
        if (TRUE.contains(value)) {
            return List.of(name);
        }
        if (FALSE.contains(value)) {
            return List.of();
        }
        throw new IllegalArgumentException("invalid boolean value \"" + value + "\" for "
                + name.replaceFirst("^--", "-") + ": must be true or false");
    }
}
