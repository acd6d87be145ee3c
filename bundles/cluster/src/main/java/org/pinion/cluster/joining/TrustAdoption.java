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
package org.pinion.cluster.joining;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.spi.rpc.SharedSettings;
import org.pinion.toolkit.internal.TrustTables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a new peer the {@code trusted_peers} of a cluster that does not admit by secret. No records name the writers of such a cluster,
 * and this peer must not admit anybody to it. Only peers that the operator has named are asked. {@link #check} is for one thread.
 */
final class TrustAdoption {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final String EVERYBODY = "[\"*\"]";

    private final LocalPeer local;
    private final NamedPeers named;
    private final TrustTables tables;
    private final Set<PeerId> asked = new HashSet<>();
    private volatile @Nullable Set<PeerId> firstPeerstore;

    TrustAdoption(LocalPeer local, NamedPeers named) {
        this.local = local;
        this.named = named;
        tables = new TrustTables(local.parts());
    }

    /** Reports that this is the first start after {@code init}. Blocks on the disk. */
    void firstStart() {
        if (firstPeerstore == null) {
            firstPeerstore = named.peerstore();
        }
    }

    /**
     * Asks the named peers that have not answered yet. Blocks for seconds.
     *
     * @param reached the connected peers of this cluster
     * @param alone whether this peer started as the only member of its cluster
     * @return false if one has to be asked again
     */
    boolean check(Set<PeerId> reached, boolean alone) {
        Set<PeerId> peerstore = firstPeerstore;
        if (reached.isEmpty() || (peerstore == null && !alone)) {
            return true;
        }
        Set<PeerId> contacts = named.contacts();
        contacts.addAll(Objects.requireNonNullElse(peerstore, Set.of()));
        contacts.retainAll(reached);
        for (PeerId contact : contacts) {
            if (!asked.contains(contact)
                    && local.part(ClusterConfig.class).get().joining().admitsBySecret()) {
                settingsOf(contact).ifPresent(settings -> adopt(contact, settings));
            }
        }
        return asked.containsAll(contacts);
    }

    /** A peer of IPFS Cluster reports no settings, and one that does not trust this peer yet gives no answer. */
    private Optional<Map<String, String>> settingsOf(PeerId contact) {
        if (MemberProbe.runsIpfsCluster(local.host().get(), contact)) {
            return Optional.of(Map.of());
        }
        try {
            return Optional.ofNullable(Waits.await(
                            local.part(RpcClient.class)
                                    .get()
                                    .call(contact, RpcMethods.CLUSTER_SHARED_SETTINGS, null, TIMEOUT),
                            TIMEOUT,
                            "asking " + contact))
                    .map(SharedSettings::values);
        } catch (ClusterException e) {
            LOG.debug("{} has not reported its settings: {}", contact, e.getMessage());
            return Optional.empty();
        }
    }

    private void adopt(PeerId contact, Map<String, String> settings) {
        String section = tables.section();
        String list = settings.getOrDefault(section + ".trusted_peers", EVERYBODY);
        boolean everybody = list.contains("*");
        if (everybody || !Boolean.parseBoolean(settings.get(section + ".admit_by_secret"))) {
            LiveConfig config = local.part(LiveConfig.class).get();
            if (!local.part(ClusterConfig.class).get().joining().listsTrustedPeers()) {
                // A peer trusts itself without being in its own list.
                config.set(
                        section + ".trusted_peers",
                        everybody
                                ? EVERYBODY
                                : "[\"" + contact + (list.equals("[]") ? "\"" : "\",") + list.substring(1));
            }
            config.set(section + ".admit_by_secret", "false");
            LOG.warn(
                    "{} does not admit peers by secret, so this peer does not either; its {}.trusted_peers is {}",
                    contact,
                    section,
                    config.shared().get(section + ".trusted_peers"));
            try {
                config.save();
            } catch (IOException | ClusterException e) {
                LOG.error(
                        "put these values of trusted_peers and admit_by_secret into the configuration; they cannot be saved: {}",
                        e.getMessage());
            }
        }
        asked.add(contact);
    }
}
