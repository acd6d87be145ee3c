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
import java.util.List;
import java.util.concurrent.Callable;
import org.pinion.cli.launcher.HelpCommand;
import org.pinion.cli.launcher.Surroundings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands on one cluster; without one of them, {@code info}. */
@Command(
        name = FollowCommand.NAME,
        header = "Follower peer management",
        customSynopsis = "[command] [command options] [arguments...]",
        subcommands = {
            InfoCommand.class,
            InitCommand.class,
            RunCommand.class,
            ListCommand.class,
            LeaveCommand.class,
            HelpCommand.class
        })
final class ClusterCommand implements Callable<Integer> {
    final Surroundings surroundings;
    final FollowedCluster cluster;

    @Parameters(arity = "0..*", hidden = true)
    @SuppressWarnings("UnusedVariable") // as in the reference, words that are no command do no harm
    private List<String> words = List.of();

    ClusterCommand(Surroundings surroundings, FollowedCluster cluster) {
        this.surroundings = surroundings;
        this.cluster = cluster;
    }

    @Override
    public Integer call() throws IOException {
        return InfoCommand.print(this);
    }

    /** Says how to begin, if there is nothing yet. */
    boolean isMissing() {
        if (cluster.isInitialized()) {
            return false;
        }
        surroundings.out().println();
        surroundings.out().println("This cluster peer has not been initialized.");
        surroundings.out().println();
        surroundings
                .out()
                .println("Try running \"" + FollowCommand.NAME + " " + cluster.name() + " init <config-url>\" first.");
        return true;
    }
}
