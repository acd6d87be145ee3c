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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.spi.cluster.internal.Versions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Prints the version. */
@Command(name = "version", header = "Prints the version")
final class VersionCommand implements Callable<Integer> {
    /** The file of the distribution into which the build writes its commit. */
    private static final String COMMIT_FILE = "lib/programs/commit";

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private ServiceCommand program;

    @Option(names = "--commit", description = "also print the Git commit from which this distribution was built")
    private boolean withCommit;

    @Override
    public Integer call() throws IOException {
        program.surroundings.out().println(withCommit ? Versions.FULL + " " + commit() : Versions.FULL);
        return 0;
    }

    private static String commit() throws IOException {
        Path file = Path.of(System.getProperty("pinion.home", ""), COMMIT_FILE);
        if (!Files.isRegularFile(file)) {
            throw new CommandFailed("reading the commit of " + Versions.FULL + ": " + file
                    + " does not exist; only ./pinion build in a Git clone writes it");
        }
        return Files.readString(file).strip();
    }
}
