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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.pinion.cli.launcher.Providers;
import org.pinion.client.ApiException;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ConfigFiles.Setting;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Tells how the peer and its surroundings are. */
@Command(name = "info", header = "Shows the configuration source, and whether the peer and its IPFS node are online")
final class InfoCommand implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private ClusterCommand parent;

    @Override
    public Integer call() throws IOException {
        return print(parent);
    }

    static int print(ClusterCommand command) throws IOException {
        if (command.isMissing()) {
            return 1;
        }
        FollowedCluster cluster = command.cluster;
        Map<String, String> environment = command.surroundings.environment();
        String source = Source.of(cluster.folder());
        boolean available = source.isEmpty();
        IpfsNode node;
        try {
            List<Setting> settings =
                    Providers.configFiles().settings(cluster.folder(), environment, FollowedCluster.FLAGS);
            available |= settings.stream().anyMatch(setting -> setting.from().equals(source));
            node = IpfsNode.of(settings);
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            node = IpfsNode.usual(environment);
        }
        String state = available ? "Available" : "failed retrieving configuration source";
        PrintStream out = command.surroundings.out();
        out.println("Information about follower peer for Cluster \"" + cluster.name() + "\":");
        out.println();
        out.println("Config folder: " + cluster.folder());
        out.println("Config source URL: " + state + " (" + source + ")");
        boolean online = isOnline(cluster.api(environment));
        out.println("Cluster Peer online: " + online);
        out.println("IPFS peer online: " + (node.isEmbedded() ? online : node.isOnline()));
        return 0;
    }

    private static boolean isOnline(ClientSettings settings) {
        try (ClusterClient client = new ClusterClient(settings.withTimeout(PATIENCE))) {
            return !client.version().isEmpty();
        } catch (ApiException e) {
            return e.code() != 0; // it answers, if only that it wants a password
        }
    }
}
