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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pinion.api.restapi.CommandList;
import org.pinion.api.restapi.DeclarationReader;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;

/**
 * Writes the commands that the bundles of a distribution declare to lib/programs/commands/, so that ipfs-cluster-ctl knows them
 * without a peer. Each first word of a command or an alias has a file, with one item of GET /commands on each line.
 */
public final class CommandFiles {
    /** Takes the folder of the distribution, whose jars must be on the class path. */
    public static void main(String[] arguments) throws IOException {
        Path distribution = Path.of(arguments[0]);
        Map<String, Set<String>> byFirstWord = new TreeMap<>();
        for (Path bundle : bundles(distribution)) {
            for (Endpoint endpoint : DeclarationReader.read(bundle, Endpoint.class.getClassLoader())) {
                for (String words :
                        endpoint.command().map(EndpointCommand::spellings).orElse(List.of())) {
                    byFirstWord
                            .computeIfAbsent(words.split(" ", 2)[0], first -> new LinkedHashSet<>())
                            .add(CommandList.json(endpoint).strip());
                }
            }
        }
        if (byFirstWord.isEmpty()) {
            throw new IllegalStateException("no bundle in " + distribution + " declares a command");
        }
        Path folder = Files.createDirectories(distribution.resolve("lib/programs/commands"));
        for (Map.Entry<String, Set<String>> file : byFirstWord.entrySet()) {
            Files.write(folder.resolve(file.getKey() + ".jsonl"), file.getValue());
        }
    }

    private static List<Path> bundles(Path distribution) throws IOException {
        try (Stream<Path> files = Files.walk(distribution.resolve("system/org/pinion"))) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }
}
