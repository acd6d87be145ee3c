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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.RequestDeadline;
import org.pinion.api.gateway.GatewaySettings.DnsLinkHosts;
import org.pinion.api.gateway.GatewaySettings.Scope;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.names.ResolveOptions;
import org.pinion.spi.part.Part;

/**
 * Decides what a request's host serves: a listed site, the root in its subdomain, its DNSLink, or the path gateway. Thread-safe.
 *
 * @spec https://specs.ipfs.tech/http-gateways/subdomain-gateway/ and https://specs.ipfs.tech/http-gateways/dnslink-gateway/
 */
final class HostRouter {
    private static final String LOCALHOST = "localhost";
    private static final Pattern GATEWAY_PATH = Pattern.compile("/(ipfs|ipns|routing/v1)(/|$)");
    private static final ResolveOptions FIRST_STEP = new ResolveOptions(false, true);

    /** How long a request for the path gateway waits to learn whether its host is a site. */
    private static final Duration LOOKUP_WAIT = Duration.ofSeconds(2);

    private static final long MISS_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int MAX_MISSES = 1024;

    private final Part<NameResolver> resolver;
    private final Executors executors;

    /** When the path gateway last found no DNSLink for a host, so that its requests do not each wait for DNS. */
    private final Map<String, Long> misses = Collections.synchronizedMap(new BoundedMap<>(MAX_MISSES, true));

    HostRouter(Part<NameResolver> resolver, Executors executors) {
        this.resolver = resolver;
        this.executors = executors;
    }

    /** What the settings alone say about a host; null if it may have a DNSLink. Never blocks. */
    static @Nullable Mount listedMount(RequestHost host, String path, GatewaySettings settings) {
        if (settings.subdomainHosts().contains(host.name())
                && GATEWAY_PATH.matcher(path).lookingAt()) {
            return Mount.PATH_GATEWAY;
        }
        return settings.sites().containsKey(host.name()) ? Mount.site(host) : subdomain(host, settings);
    }

    Mount mount(RequestHost host, String path, GatewaySettings settings, RequestDeadline deadline) {
        Mount listed = listedMount(host, path, settings);
        if (listed != null) {
            return listed;
        }

        DnsLinkHosts lookups = settings.scope() == Scope.CLUSTER ? DnsLinkHosts.NONE : settings.dnsLinkHosts();
        if (lookups == DnsLinkHosts.NONE || !host.isDomain()) {
            return Mount.PATH_GATEWAY;
        }
        boolean isSite = GATEWAY_PATH.matcher(path).lookingAt()
                ? lookups == DnsLinkHosts.ALL_PATHS && isKnownSite(host.name())
                : hasDnsLink(host.name(), deadline);
        return isSite ? Mount.site(host) : Mount.PATH_GATEWAY;
    }

    private static @Nullable Mount subdomain(RequestHost host, GatewaySettings settings) {
        String name = host.name();
        for (String namespace : List.of("ipfs", "ipns")) {
            String infix = "." + namespace + ".";
            for (int at = name.indexOf(infix); at > 0; at = name.indexOf(infix, at + 1)) {
                String gateway = name.substring(at + infix.length());
                if (gateway.equals(LOCALHOST) || settings.subdomainHosts().contains(gateway)) {
                    return Mount.subdomain("/" + namespace + "/" + name.substring(0, at), gateway + host.port());
                }
            }
        }
        return null;
    }

    /** The path gateway keeps working while DNS fails. */
    private boolean isKnownSite(String host) {
        Long missed = misses.get(host);
        if (resolver.now() == null || (missed != null && executors.nanoTime() - missed < MISS_NANOS)) {
            return false;
        }
        boolean found;
        try {
            found = hasDnsLink(host, RequestDeadline.after(LOOKUP_WAIT, executors));
        } catch (ClusterException | KuboApiException unanswered) {
            found = false;
        }
        if (!found) {
            misses.put(host, executors.nanoTime());
        }
        return found;
    }

    private boolean hasDnsLink(String host, RequestDeadline deadline) {
        try {
            IpfsPath name = IpfsPath.parse(IpfsPath.Namespace.IPNS.prefix() + host);
            EmbeddedNode.await(resolver.get().resolve(name, FIRST_STEP), deadline);
            return true;
        } catch (ClusterException e) {
            if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.BAD_REQUEST) {
                return false;
            }
            throw e;
        }
    }
}
