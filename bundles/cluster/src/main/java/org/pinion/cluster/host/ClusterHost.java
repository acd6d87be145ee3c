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
package org.pinion.cluster.host;

import static org.osgi.service.component.annotations.ReferencePolicy.DYNAMIC;
import static org.osgi.service.component.annotations.ReferencePolicyOption.GREEDY;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.LocalDiscoveries;
import org.pinion.libp2p.api.PubSub;
import org.pinion.libp2p.api.PubSubs;
import org.pinion.libp2p.api.Routing;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.Privacy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The libp2p host of this cluster peer. Registers {@link Host}, {@link PubSub} and, while {@link Routings} is
 * available, {@link Routing} with the service property {@code pinion.host=cluster}. If it cannot listen, activation
 * fails with the address in the message. The host is restarted only when a setting changes that a running host cannot
 * apply.
 */
@Component(
        name = "org.pinion.cluster.host",
        service = {},
        immediate = true)
public final class ClusterHost {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final BundleContext context;
    private final RunningHost.Dependencies dependencies;
    private final Parts parts;
    /** Peer routing through the DHT. Without it only peers with a known address can be reached. */
    private final Part<Routings> routings;
    /** Discovery of peers on the local network (mDNS). */
    private final Part<LocalDiscoveries> discoveries;
    /** The peers that the consensus component trusts. */
    private final Part<TrustPolicy> trust;

    private @Nullable ClusterConfig config;
    private @Nullable RestartSettings opened;
    private @Nullable ClusterSettings openedWith;
    private @Nullable RunningHost host;

    /** The settings that a running host cannot apply; a change restarts the host. */
    private record RestartSettings(
            List<Multiaddr> listen,
            List<Multiaddr> announce,
            List<Multiaddr> noAnnounce,
            ClusterSettings.Resources resources,
            String peerstoreFile,
            boolean prefersTls) {
        static RestartSettings of(ClusterSettings settings, boolean prefersTls) {
            return new RestartSettings(
                    settings.listen(),
                    settings.announce(),
                    settings.noAnnounce(),
                    settings.resources(),
                    settings.peerstoreFile(),
                    prefersTls);
        }
    }

    /** Does not open the host yet, because the configuration is bound after construction. */
    @Activate
    public ClusterHost(
            BundleContext context,
            @Reference HostFactory hosts,
            @Reference PubSubs pubsubs,
            @Reference Secrets secrets,
            @Reference PeerFolder folder,
            @Reference Executors executors) {
        this.context = context;
        dependencies = new RunningHost.Dependencies(hosts, pubsubs, secrets, folder, executors, this::isTrusted);
        parts = new Parts(context);
        routings = parts.of(Routings.class);
        discoveries = parts.of(LocalDiscoveries.class);
        trust = parts.of(TrustPolicy.class);
        routings.listen(() -> route(routings.now()));
        discoveries.listen(() -> discover(discoveries.now()));
        trust.listen(() -> {
            if (trust.now() != null) {
                trustChanged();
            }
        });
    }

    private boolean isTrusted(PeerId peer) {
        TrustPolicy asked = trust.now();
        return asked != null && asked.isTrusted(peer);
    }

    /** Applies a new or changed cluster section. */
    @Reference(policy = DYNAMIC, policyOption = GREEDY, unbind = "unsetConfig")
    synchronized void setConfig(ClusterConfig added) {
        config = added;
        RestartSettings wanted = RestartSettings.of(added.settings(), added.prefersTls());
        if (opened == null) {
            return;
        }
        ClusterSettings before = Objects.requireNonNull(openedWith);
        if (opened.equals(wanted) && host != null) {
            openedWith = added.settings();
            host.configure(added.settings());
            host.configureNatTraversal(added);
            host.announce(added.privacy());
            discover(discoveries.now());
            return;
        }
        LOG.info("restarting the cluster host to apply changed settings");
        closeHost();
        try {
            open(added.settings());
        } catch (RuntimeException e) {
            LOG.error("cannot start the cluster host with the changed settings; correct them: {}", e.getMessage());
            reopenWith(before);
        }
    }

    /** Falls back to the previous settings, so that the peer stays reachable at its old addresses. */
    private void reopenWith(ClusterSettings before) {
        try {
            open(before);
            LOG.warn("the cluster host listens on its previous addresses: {}", before.listen());
        } catch (RuntimeException e) {
            LOG.error("cannot start the cluster host with the previous settings either: {}", e.getMessage());
        }
    }

    synchronized void unsetConfig(ClusterConfig removed) {
        if (removed.equals(config)) {
            config = null;
        }
    }

    private synchronized void route(@Nullable Routings now) {
        if (host != null && now != null) {
            host.route(now);
        } else if (host != null) {
            host.unroute();
        }
    }

    private synchronized void trustChanged() {
        if (host != null) {
            host.trustChanged();
        }
    }

    /** A positive {@code mdns_interval} enables discovery; as in the reference, its value has no other effect. */
    private synchronized void discover(@Nullable LocalDiscoveries now) {
        RunningHost open = host;
        ClusterConfig current = config;
        if (open != null && current != null) {
            Duration interval = current.settings().mdnsInterval();
            open.discover(interval.isZero() || interval.isNegative() ? null : now);
        }
    }

    /** Opens the host, registers its services and starts dialling. */
    @Activate
    synchronized void activate() {
        ClusterConfig current = config;
        if (current != null) {
            open(current.settings());
        }
    }

    private void open(ClusterSettings settings) {
        // Both are looked up before the host exists; otherwise their listeners would attach them a second time.
        Routings routing = routings.now();
        LocalDiscoveries discovery = discoveries.now();
        boolean prefersTls = config != null && config.prefersTls();
        opened = RestartSettings.of(settings, prefersTls);
        openedWith = settings;
        RunningHost open = RunningHost.open(context, dependencies, settings, prefersTls);
        host = open;
        open.announce(config == null ? Privacy.PUBLIC : config.privacy());
        open.configureNatTraversal(config);
        if (routing != null) {
            open.route(routing);
        }
        discover(discovery);
    }

    /** Saves the peerstore, unregisters the services and closes the host. */
    @Deactivate
    void close() {
        parts.close();
        closeHost();
    }

    private synchronized void closeHost() {
        RunningHost current = host;
        host = null;
        if (current != null) {
            current.close();
        }
    }
}
