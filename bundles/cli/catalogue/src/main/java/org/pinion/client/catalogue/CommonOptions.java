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
import java.util.Map;
import java.util.stream.Stream;
import org.pinion.client.command.Option;

/** The options that mean the same in several commands, and those that a long help page shows first. Any thread. */
final class CommonOptions {
    static final Option OUTPUT = Source.FILE.completing(
            Option.text("", "write to this file", "output", "o").alsoSpelled("file", "f"));

    static final Option PROGRESS = Option.flag("show progress even if the output is not a terminal", "progress", "p");

    /**
     * The options whose route parameter has another name. The command is part of the key, because the same word may mean
     * something else in a third-party bundle.
     */
    private static final Map<String, String> BY_PARAMETER = Map.of(
            "explain replication", "copies",
            "explain replication-min", "min-copies",
            "explain replication-max", "max-copies",
            "follows add replication-min", "min-copies",
            "follows add replication-max", "max-copies",
            "rebalance start plan", "dry-run");

    private static final Map<String, String> FIRST = Map.of(
            "add", "recursive name copies wait replace expire-in hidden ignore quiet quieter",
            "pin add", "name copies wait expire-in metadata file dry-run quiet",
            "publish", "name from copies keep hidden quiet");

    private CommonOptions() {}

    /** The name of the option that sets a route parameter of the command with these words. */
    static String nameOf(String command, String parameter) {
        return BY_PARAMETER.getOrDefault(command + " " + parameter, parameter);
    }

    /** The options that the help of a command shows first, which are all of them unless it has many. */
    static List<Option> first(String command, List<Option> options) {
        String names = FIRST.get(command);
        return names == null
                ? options
                : Stream.of(names.split(" ", -1))
                        .flatMap(name ->
                                options.stream().filter(option -> option.name().equals(name)))
                        .toList();
    }
}
