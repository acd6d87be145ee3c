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

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.config.internal.ByteSize;

/**
 * The keys of {@code api.gateway} that say what is served, and under which host names.
 *
 * @param sites by host name, a name of the cluster or a content path
 * @param cacheBytes the memory for fetched blocks; negative if the node stores them instead
 */
record GatewaySettings(
        Scope scope,
        Map<String, String> sites,
        Set<String> subdomainHosts,
        DnsLinkHosts dnsLinkHosts,

        long cacheBytes) {
    private static final Pattern HOST = Pattern.compile("[a-z0-9_-]{1,63}(\\.[a-z0-9_-]{1,63})*");
    private static final Pattern CLUSTER_NAME = Pattern.compile("[^/\\s]+");

    /** What the gateway serves. */
    enum Scope {
        /** The pins of the cluster, from its own peers. */
        CLUSTER,
        /** The blocks that this peer's node has stored. */
        LOCAL,
        /** Everything that the node can fetch. */
        ALL
    }

    /** The requests to an unlisted host that are served from its DNSLink. */
    enum DnsLinkHosts {
        ALL_PATHS,
        OTHER_PATHS,
        NONE
    }

    GatewaySettings {
        sites = Map.copyOf(sites);
        subdomainHosts = Set.copyOf(subdomainHosts);
    }

    /**
     * Reads the section.
     *
     * @throws ClusterException {@code BAD_REQUEST} for an invalid site
     */
    static GatewaySettings of(Map<String, Object> section) {
        SectionValues values = SectionValues.of(section);
        String cache = values.text("max_cache_size");
        return new GatewaySettings(
                Scope.valueOf(values.text("scope").toUpperCase(Locale.ROOT)),
                sites(values.text("sites")),
                values.texts("subdomain_hosts").stream()
                        .map(host -> host.toLowerCase(Locale.ROOT))
                        .collect(Collectors.toSet()),
                DnsLinkHosts.valueOf(values.text("dnslink_hosts").toUpperCase(Locale.ROOT)),
                cache.isEmpty()
                        ? -1
                        : Math.min(ByteSize.parse(cache), Runtime.getRuntime().maxMemory() / 4));
    }

    private static Map<String, String> sites(String json) {
        Map<String, String> sites = new HashMap<>();
        Map<String, String> given;
        try {
            given = PlainJson.strings(PlainJson.readObject(json.getBytes(StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            throw invalid("it must be an object of strings");
        }
        given.forEach((host, target) -> sites.put(checkHost(host), checkTarget(host, target)));
        return sites;
    }

    private static String checkHost(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        if (!HOST.matcher(name).matches()) {
            throw invalid("\"" + host + "\" must be a host name without a scheme or a port, such as blog.example.org");
        }
        return name;
    }

    private static String checkTarget(String host, String target) {
        if (CLUSTER_NAME.matcher(target).matches()) {
            return target;
        }
        try {
            return IpfsPath.parseNormalized(target).toString();
        } catch (InvalidPathException e) {
            throw invalid("the value of " + host + ", \"" + target
                    + "\", must be a name of the cluster, such as blog, or an /ipns/ or /ipfs/ path");
        }
    }

    private static ClusterException invalid(String reason) {
        return new ClusterException(ErrorCode.BAD_REQUEST, "api.gateway.sites is invalid: " + reason);
    }

    /** These settings for a request that may read only what the cluster pins. */
    GatewaySettings inClusterScope() {
        return new GatewaySettings(Scope.CLUSTER, sites, subdomainHosts, dnsLinkHosts, cacheBytes);
    }

    /** These settings for a request whose host must not be looked up. */
    GatewaySettings withoutDnsLinkHosts() {
        return new GatewaySettings(scope, sites, subdomainHosts, DnsLinkHosts.NONE, cacheBytes);
    }

    /** Whether the operator has listed a name as the target of a site. */
    boolean listsName(String name) {
        String root = IpfsPath.Namespace.IPNS.prefix() + name + "/";
        return sites.values().stream().anyMatch(target -> (target + "/").startsWith(root));
    }

    /** The hosts that {@code sites} maps to a name, sorted. */
    List<String> domains(String name, String ipnsName) {
        List<String> targets = List.of(name, IpfsPath.Namespace.IPNS.prefix() + ipnsName);
        return sites.entrySet().stream()
                .filter(site -> targets.contains(site.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** The URL of a name at a listener. Plain HTTP on another port than 80 is usually behind a proxy, whose URL is unknown. */
    Optional<String> link(String name, String ipnsName, String port, boolean hasTls) {
        boolean isDefaultPort = port.equals(hasTls ? "443" : "80");
        if (!hasTls && !isDefaultPort) {
            return Optional.empty();
        }
        return domains(name, ipnsName).stream()
                .findFirst()
                .or(() -> subdomainHosts.stream().sorted().findFirst().map(host -> ipnsName + ".ipns." + host))
                .map(host -> (hasTls ? "https://" : "http://") + host + (isDefaultPort ? "" : ":" + port) + "/");
    }
}
