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
package org.pinion.names.resolver;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.SectionValues;

/**
 * The section {@code names.resolver}.
 *
 * @param dnsServers empty for those of the operating system, or for Kubo's
 * @param dnsTimeout for one response of one server
 * @param maxTtl limits the TTL of every name
 */
record ResolverSettings(List<InetSocketAddress> dnsServers, Duration dnsTimeout, Duration maxTtl) {
    ResolverSettings {
        dnsServers = List.copyOf(dnsServers);
    }

    /** Reads properties that were validated against the schema. */
    static ResolverSettings of(Map<String, Object> properties) {
        SectionValues section = SectionValues.of(properties);
        return new ResolverSettings(
                section.addresses("dns_servers").stream()
                        .map(ResolverSettings::server)
                        .toList(),
                section.duration("dns_timeout"),
                section.duration("max_cache_ttl"));
    }

    /** The address is {@code /ip4/IP/udp/PORT} or {@code /ip6/IP/udp/PORT}, so nothing is looked up. */
    private static InetSocketAddress server(Multiaddr address) {
        List<String> parts = IpfsPath.split(address.toString());
        return new InetSocketAddress(parts.get(1), Integer.parseInt(parts.get(3)));
    }
}
