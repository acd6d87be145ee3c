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
package org.pinion.api.gateway;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.RequestDeadline;
import org.pinion.api.gateway.GatewaySettings.Scope;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.ResolvedName;
import org.pinion.spi.names.SiteOptions;

/** Resolves the names of one request, as far as the scope and the denylist allow. For one thread. */
final class GatewayNames {
    /** How long clients may cache a site whose setting is a fixed path. */
    private static final Duration SETTING_TTL = Duration.ofMinutes(1);

    private final GatewayServices services;
    private final GatewaySettings settings;
    private final Denylist denylist;
    private final RequestDeadline deadline;

    GatewayNames(GatewayServices services, GatewaySettings settings, Denylist denylist, RequestDeadline deadline) {
        this.services = services;
        this.settings = settings;
        this.denylist = denylist;
        this.deadline = deadline;
    }

    /** Resolves the root of a path; the names below it are left out. */
    SiteRoot resolve(IpfsPath path) {
        IpfsPath root =
                path.names().isEmpty() ? path : IpfsPath.parse(path.namespace().prefix() + path.rootText());
        if (root.namespace() != IpfsPath.Namespace.IPNS) {
            return new SiteRoot(root, List.of(root), null, null);
        }
        denylist.check(path);
        String site = settings.sites().get(root.rootText());
        if (site != null) {
            return site.startsWith("/") ? follow(root, IpfsPath.parse(site)) : ofClusterName(root, site);
        }
        requireInScope(root.rootText());
        return follow(root, root);
    }

    private SiteRoot ofClusterName(IpfsPath host, String name) {
        ClusterNames names = services.clusterNames().get();
        ClusterNames.Target target = names.find(name)
                .orElseThrow(() -> new HttpStatusException(
                        404, "the site " + host.rootText() + " has no content: its name has not been published yet"));
        IpfsPath content = IpfsPath.parse(target.path());
        IpfsPath key = IpfsPath.parse(IpfsPath.Namespace.IPNS.prefix() + target.ipnsName());
        return new SiteRoot(content, List.of(host, key, content), target.ttl(), names.siteOptions(name));
    }

    private SiteRoot follow(IpfsPath requested, IpfsPath target) {
        if (target.namespace() != IpfsPath.Namespace.IPNS) {
            return new SiteRoot(target, List.of(requested, target), SETTING_TTL, null);
        }
        denylist.check(target);
        ResolvedName resolved = await(services.node().names().resolve(target), target);
        List<IpfsPath> aliases = new ArrayList<>(resolved.chain());
        if (!requested.rootText().equals(target.rootText())) {
            aliases.add(0, requested);
        }
        aliases.add(resolved.path());
        return new SiteRoot(resolved.path(), aliases, resolved.ttl(), siteOptions(resolved));
    }

    /** The first key of the chain decides, so a foreign key stays foreign wherever it points. */
    private @Nullable SiteOptions siteOptions(ResolvedName resolved) {
        ClusterNames names = services.clusterNames().now();
        return names == null || resolved.records().isEmpty()
                ? null
                : names.siteOptions(resolved.records().get(0).name()).orElse(null);
    }

    /**
     * Returns the record of a key.
     *
     * @throws HttpStatusException 400 if the path is anything but {@code /ipns/} and a key
     */
    IpnsRecord record(IpfsPath path) {
        Optional<PeerId> key =
                path.namespace() == IpfsPath.Namespace.IPNS && path.names().isEmpty()
                        ? IpnsNames.parse(path.rootText())
                        : Optional.empty();
        if (key.isEmpty()) {
            throw new HttpStatusException(
                    400, "format ipns-record needs an /ipns path with a key and nothing below it");
        }
        denylist.check(path);
        requireInScope(path.rootText());
        return await(services.node().ipns().get(key.get()), path);
    }

    /** Refuses a name whose lookup the scope forbids. */
    void requireInScope(String name) {
        if (settings.scope() != Scope.CLUSTER || settings.listsName(name)) {
            return;
        }
        Optional<PeerId> key = IpnsNames.parse(name);
        if (key.isEmpty() || services.localNames().get().record(key.get()).isEmpty()) {
            throw new HttpStatusException(
                    404, name + " is not a name of this cluster, and this gateway serves only what the cluster pins");
        }
    }

    private <T> T await(CompletableFuture<T> lookup, IpfsPath name) {
        try {
            return EmbeddedNode.await(lookup, deadline);
        } catch (ClusterException e) {
            // A key always exists, so the specification treats a missing or invalid record as a failure of the network.
            if (e.code() == ErrorCode.NOT_FOUND
                    && IpnsNames.parse(name.rootText()).isPresent()) {
                throw new HttpStatusException(502, "failed to resolve " + name + ": " + e.getMessage());
            }
            throw e;
        }
    }
}
