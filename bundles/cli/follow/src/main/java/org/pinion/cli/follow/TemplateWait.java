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

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.Providers;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ConfigFiles.Setting;

/** Waits for a template that comes from IPFS: from the gateway of a Kubo that is still starting, or from the network. */
final class TemplateWait {
    private static final long RETRY_MILLIS = 1000;
    private static final int REPORT_EVERY = 10;

    private TemplateWait() {}

    /**
     * Reads the follower's settings. Retries only while a gateway is unavailable and no earlier template is stored.
     *
     * @param limit no new attempt begins after this time
     * @throws CommandFailed if the gateway is still unavailable then
     */
    static List<Setting> settings(Surroundings surroundings, FollowedCluster cluster, Duration limit) {
        String source = Source.of(cluster.folder());
        Map<String, String> environment = surroundings.environment();
        long start = System.nanoTime();
        String waitingFor = "the IPFS gateway to serve " + source;
        for (int attempt = 0; ; attempt++) {
            try {
                return Providers.configFiles().settings(cluster.folder(), environment, FollowedCluster.FLAGS);
            } catch (ClusterException e) {
                if (e.code() != ErrorCode.UNAVAILABLE || !isGateway(source)) {
                    throw e;
                }
                boolean late = System.nanoTime() - start >= limit.toNanos();
                if (source.startsWith("/")) {
                    if (late) {
                        throw e;
                    }
                    waitingFor = "the configuration (" + e.getMessage() + ")";
                } else if (late) {
                    throw new CommandFailed(
                            e.getMessage() + "; timed out waiting for IPFS to be available: start the IPFS"
                                    + " daemon, or name another gateway in \"source\" of "
                                    + cluster.folder().resolve("service.json"),
                            e);
                }
            }
            if (attempt % REPORT_EVERY == 0) {
                surroundings.out().println("waiting for " + waitingFor + "...");
                surroundings.out().flush();
            }
            Pause.of(RETRY_MILLIS, source);
        }
    }

    private static boolean isGateway(String source) {
        String path = source.startsWith("/")
                ? source
                : String.valueOf(URI.create(source).getPath());
        return path.startsWith("/ipns/") || path.startsWith("/ipfs/");
    }
}
