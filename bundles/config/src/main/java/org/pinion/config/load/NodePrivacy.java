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
package org.pinion.config.load;

import java.util.Map;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.EnvironmentReader;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.config.ClusterConfig;

/** Checks the settings that decide who can get content, and passes them to the components that enforce them. */
final class NodePrivacy {
    private static final String EMBEDDED = "ipfs_connector.embedded";

    private NodePrivacy() {}

    /** The flags are component properties, so that a component cannot start without knowing them. */
    static void apply(LoadedConfig loaded, Map<String, ActiveSection> active) {
        boolean isPrivate = loaded.values("cluster").bool("private");
        for (Map.Entry<String, ActiveSection> section : active.entrySet()) {
            String label = section.getValue().label();
            if (isPrivate && (label.equals(EMBEDDED) || label.equals("api.gateway"))) {
                section.setValue(section.getValue().withFlag(ClusterConfig.PRIVATE_PROPERTY));
            }
            if (label.equals(EMBEDDED)
                    && !loaded.values(EMBEDDED).text("swarm_key").isEmpty()) {
                section.setValue(section.getValue().withFlag(ClusterConfig.SWARM_KEY_PROPERTY));
            }
        }
        if (isPrivate) {
            checkPrivate(loaded);
        } else if (loaded.has(EMBEDDED)) {
            checkRouting(loaded);
        }
    }

    private static void checkPrivate(LoadedConfig loaded) {
        String start = loaded.origin() + ": cluster.private ";
        if (!loaded.has(EMBEDDED)) {
            loaded.faults()
                    .add(
                            start
                                    + "needs the embedded IPFS node, because Kubo serves whoever connects; run switch-to-embedded, or give Kubo a swarm.key instead");
        }
        if (loaded.values("cluster").text("secret").isEmpty()) {
            loaded.faults().add(start + "needs a cluster.secret, or anybody could join");
        }
        if (loaded.values("cluster").bool("pin_only_on_untrusted_peers")) {
            loaded.faults().add(start + "gives untrusted peers no content; unset pin_only_on_untrusted_peers");
        }
    }

    private static void checkRouting(LoadedConfig loaded) {
        SettingValues node = loaded.values(EMBEDDED);
        if (node.text("routing").startsWith("auto")
                && node.text("swarm_key").isEmpty()
                && node.texts("routing_bootstrap").isEmpty()
                && node.texts("routing_endpoints").isEmpty()) {
            loaded.notes()
                    .add(
                            EnvironmentReader.WARNING + EMBEDDED + ".routing is " + node.text("routing")
                                    + ", but routing_bootstrap and routing_endpoints are empty, so the node does not reach the public IPFS network."
                                    + " Copy both keys from the service.json that \"init --ipfs embedded\" writes into a new folder");
        }
    }
}
