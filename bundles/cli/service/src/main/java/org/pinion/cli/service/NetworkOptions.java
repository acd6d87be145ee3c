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

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.common.LocalAddresses;
import picocli.CommandLine.Option;

/** The options of {@code init} that choose the networks of a new peer. */
final class NetworkOptions {
    @Option(
            names = "--private",
            description =
                    "give content only to members, and stay off the public IPFS network; implies --ipfs embedded and --consensus raft")
    private boolean isPrivate;

    @Option(
            names = "--swarm-key",
            paramLabel = "FILE",
            description = "join the private IPFS network of Kubo's swarm.key; implies --ipfs embedded")
    private @Nullable String swarmKey;

    @Option(
            names = "--plugins",
            description = "let the cluster's administrators install plugins on this peer, and so run code on it")
    private boolean acceptsPlugins;

    boolean isGiven() {
        return isPrivate || swarmKey != null;
    }

    boolean isPrivate() {
        return isPrivate;
    }

    boolean acceptsPlugins() {
        return acceptsPlugins;
    }

    /** Adds the variables that stand for the options and for this machine's address families, and returns the same map. */
    Map<String, String> addTo(Map<String, String> environment) {
        if (isPrivate) {
            environment.put("CLUSTER_PRIVATE", "true");
        }
        if (acceptsPlugins) {
            environment.put("CLUSTER_ACCEPTPLUGINS", "true");
        }
        if (swarmKey != null) {
            // An empty value, as from an unset shell variable, must fail instead of making a public node.
            environment.put(
                    "PINION_SWARM_KEY_FILE", Path.of(swarmKey).toAbsolutePath().toString());
        }
        environment.putIfAbsent("PINION_IPV6", String.valueOf(LocalAddresses.hasIpv6()));
        return environment;
    }
}
