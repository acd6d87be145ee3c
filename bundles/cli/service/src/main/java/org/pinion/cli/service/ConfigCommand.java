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
package org.pinion.cli.service;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.pinion.cli.launcher.FolderLock;
import org.pinion.cli.launcher.InstalledComponents;
import org.pinion.cli.launcher.Providers;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.ConfigFiles.Reading;
import org.pinion.spi.config.internal.ConfigFiles.Setting;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Commands on the configuration. */
@Command(
        name = "config",
        header = "Checks, shows and changes the configuration",
        subcommands = {ConfigCommand.Check.class, ConfigCommand.Show.class, SwitchToEmbeddedCommand.class})
final class ConfigCommand {
    /** What a start refuses, and other commands do not, counts too. */
    private static final Map<String, String> AS_DAEMON = Map.of("pinion.daemon", "true");

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    ServiceCommand program;

    /** Prints what counts. */
    @Command(
            name = "show",
            header = "Prints the values of service.json, or with --effective all values in effect",
            description = {
                "With --effective, prints each key of every active section with its value and source: the default,",
                "an environment variable, a file or a URL. Secrets are shown as ***."
            })
    static final class Show implements Callable<Integer> {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private ConfigCommand parent;

        @Option(names = "--effective", description = "include defaults and environment variables")
        private boolean effective;

        @Parameters(paramLabel = "[section]", arity = "0..*", description = "only keys with this prefix")
        private List<String> sections = List.of();

        @Override
        public Integer call() {
            PrintStream out = parent.program.surroundings.out();
            var environment = parent.program.surroundings.environment();
            List<Setting> settings = Providers.configFiles().settings(parent.program.folder(), environment, AS_DAEMON);
            settings.stream()
                    .filter(setting -> effective || setting.from().contains("/"))
                    .filter(setting -> sections.isEmpty()
                            || sections.stream()
                                    .anyMatch(section -> setting.key().startsWith(section)))
                    .forEach(setting -> out.println(setting.key() + " = " + setting.value() + "\t" + setting.from()));
            return 0;
        }
    }

    /** Reads all files as the daemon would. */
    @Command(
            name = "check",
            header = "Validates service.json, identity.json and the environment as the daemon would",
            description = {
                "Prints every error, including unavailable listen addresses, and settings that have no effect.",
                "Warns of listeners that accept writes without authentication.",
                "Exits with 1 if there are errors."
            })
    static final class Check implements Callable<Integer> {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private ConfigCommand parent;

        @Override
        public Integer call() throws IOException {
            PrintStream out = parent.program.surroundings.out();
            Path folder = parent.program.folder();
            var environment = parent.program.surroundings.environment();
            ConfigFiles files = Providers.configFiles();
            Reading reading = files.read(folder, environment, AS_DAEMON);
            reading.notes().forEach(out::println);
            List<String> faults = new ArrayList<>(reading.faults());
            boolean runs = FolderLock.runningPeer(folder).isPresent();
            faults.addAll(files.obstacles(reading.listeners(), runs ? reading.listeners() : List.of()));
            InstalledComponents installed = InstalledComponents.of(folder);
            new TreeMap<>(reading.components()).forEach((section, pid) -> {
                if (installed.lacks(pid)) {
                    faults.add("no bundle provides " + section + ": put one into " + folder.resolve("deploy"));
                }
            });
            faults.forEach(fault -> out.println("error: " + fault));
            if (faults.isEmpty()) {
                boolean warned = reading.notes().stream().anyMatch(note -> note.startsWith("warning:"));
                out.println(folder.resolve("service.json")
                        + (warned ? " is valid, but see the warnings above." : " can be used."));
            }
            return faults.isEmpty() ? 0 : 1;
        }
    }
}
