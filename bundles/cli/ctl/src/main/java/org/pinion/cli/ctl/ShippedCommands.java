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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.ContributedCommand;

/** Reads the commands of the distribution's bundles from the files that the build writes, one for each first word. */
final class ShippedCommands {
    private static final String SUFFIX = ".jsonl";

    private final Path folder;

    ShippedCommands(Path distribution) {
        folder = distribution.resolve("lib/programs/commands");
    }

    /** The first words of all paths and aliases. */
    List<String> firstWords() {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString().replace(SUFFIX, ""))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw damaged(folder, e);
        }
    }

    /** The commands whose path or alias has that first word. */
    List<Command<CommandRun>> beginningWith(String first) {
        if (!first.matches("[a-z][a-z0-9-]*") || !Files.exists(folder.resolve(first + SUFFIX))) {
            return List.of();
        }
        Path file = folder.resolve(first + SUFFIX);
        try {
            return ContributedCommand.read(Files.newInputStream(file)).stream()
                    .map(declared -> new ShippedCommand(declared).toCommand())
                    .toList();
        } catch (IOException e) {
            throw damaged(file, e);
        }
    }

    private static CtlException damaged(Path path, IOException cause) {
        return CtlException.doing(
                "reading " + path, cause.toString().lines().findFirst().orElse("") + "; install Pinion again");
    }
}
