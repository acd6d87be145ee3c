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
package org.pinion.cli.follow;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.HelpCommand;
import org.pinion.cli.launcher.Program;
import org.pinion.cli.launcher.Surroundings;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The program: lists the clusters that this user follows, or hands over to the commands on one of them. */
@Command(
        name = FollowCommand.NAME,
        header = "Run follower peers for clusters that others operate",
        customSynopsis = "[global options] <clusterName> [command] [command options] [arguments...]",
        description = {
            "Follows clusters that others operate: the IPFS node on this machine pins what they pin.",
            "Each cluster gets a name of your choice and its own folder.",
            "",
            "First, give the URL at which the cluster publishes its configuration:",
            "",
            "   $ ipfs-cluster-follow <clusterName> init <url>",
            "",
            "Then start the peer, inspect it, or leave the cluster:",
            "",
            "   $ ipfs-cluster-follow <clusterName> run",
            "   $ ipfs-cluster-follow <clusterName> info",
            "   $ ipfs-cluster-follow <clusterName> list",
            "   $ ipfs-cluster-follow <clusterName> leave",
            "",
            "Without a name, the program lists the configured clusters."
        },
        subcommands = HelpCommand.class)
final class FollowCommand implements Callable<Integer> {
    static final String NAME = "ipfs-cluster-follow";

    @Option(
            names = {"--config", "-c"},
            description = "base folder, which has a subfolder for each cluster [$IPFS_CLUSTER_PATH]")
    private @Nullable String config;

    @Option(
            names = {"--help", "-h"},
            description = "show help")
    @SuppressWarnings("UnusedVariable") // the program answers it
    private boolean help;

    @Option(
            names = {"--version", "-v"},
            description = "print the version")
    @SuppressWarnings("UnusedVariable") // the program answers it
    private boolean version;

    @Parameters(paramLabel = "[<clusterName> [info|init|run|list|leave]]", arity = "0..*")
    private List<String> words = List.of();

    private final Surroundings surroundings;

    FollowCommand(Surroundings surroundings) {
        this.surroundings = surroundings;
    }

    @Override
    public Integer call() throws IOException {
        Path root = surroundings.folder(config, ".ipfs-cluster-follow");
        if (words.isEmpty()) {
            list(root);
            return 0;
        }
        FollowedCluster cluster = FollowedCluster.of(root, words.get(0));
        CommandLine commands = new CommandLine(new ClusterCommand(surroundings, cluster));
        commands.setCommandName(NAME + " " + cluster.name());
        return new Program(surroundings, commands)
                .run(words.subList(1, words.size()).toArray(String[]::new));
    }

    private void list(Path root) throws IOException {
        PrintStream out = surroundings.out();
        List<String> names = names(root);
        if (names.isEmpty()) {
            out.println();
            out.println("No clusters configured yet!");
            out.println();
            out.println("Get the address of a cluster's configuration from those who run it, then:");
            out.println();
            out.println(NAME + " <clusterName> init <url>");
            out.println(NAME + " --help");
            return;
        }
        out.println("Configurations found for " + names.size() + " follower peers. For info and help, try running:");
        out.println();
        names.forEach(name -> out.println(NAME + " \"" + name + "\""));
        out.println();
        out.println("Tip: \"" + NAME + " --help\" for help and examples.");
    }

    private static List<String> names(Path root) throws IOException {
        if (!Files.isDirectory(root)) {
            return List.of();
        }
        try (Stream<Path> folders = Files.list(root)) {
            return folders.filter(folder -> Files.exists(folder.resolve("service.json")))
                    .map(folder -> folder.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }
}
