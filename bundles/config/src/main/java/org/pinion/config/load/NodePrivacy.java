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
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.EnvironmentReader;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ConfigFiles.Store;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;

/** Checks the settings that decide who can get content, and passes them to the embedded node. */
final class NodePrivacy {
    private static final String EMBEDDED = "ipfs_connector.embedded";

    private NodePrivacy() {}

    /** The flags are component properties, so that the node cannot start without knowing them. */
    static void apply(LoadedConfig loaded, Map<String, ActiveSection> active, Optional<Store> store) {
        PeerMarks marks = loaded.settleMarks(inherited -> derive(loaded, store, inherited));
        // The swarm key of a Kubo daemon is not known, so only the mark of a private cluster is held against it.
        boolean isPrivate = loaded.has(EMBEDDED)
                ? marks.ofContent().isPrivate() || !marks.configured().protects(marks.ofContent())
                : marks.ofContent().isPrivate();
        if (isPrivate) {
            loaded.values("cluster").set("private", true);
        }
        for (Map.Entry<String, ActiveSection> section : active.entrySet()) {
            String label = section.getValue().label();
            if (isPrivate && label.equals(EMBEDDED)) {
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

    private static PeerMarks derive(LoadedConfig loaded, Optional<Store> store, @Nullable PrivacyMarks inherited) {
        SettingValues cluster = loaded.values("cluster");
        String key = loaded.has(EMBEDDED) ? loaded.values(EMBEDDED).text("swarm_key") : "";
        PeerMarks found = new PeerMarks(
                inherited != null
                        ? inherited
                        : PeerMarks.read(PeerMarks.folders(loaded.folder(), store), loaded.faults()),
                new Privacy(cluster.bool("private"), Privacy.fingerprint(key)));
        // A follower could never release a mark, and its template may change the swarm key.
        return cluster.bool("follower_mode")
                ? found
                : found.completed(inherited == null ? Privacy.fingerprint(cluster.text("secret")) : "");
    }

    private static void checkPrivate(LoadedConfig loaded) {
        String start = loaded.isPrivateByMark()
                ? "this peer's content is private until \"ipfs-cluster-ctl config set cluster.private false\" runs, and that "
                : loaded.origin() + ": cluster.private ";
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
