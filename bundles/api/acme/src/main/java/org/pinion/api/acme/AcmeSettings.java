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
package org.pinion.api.acme;

import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pinion.spi.config.SectionValues;

/**
 * The section {@code api.acme}.
 *
 * @param hostNames in lower case, without duplicates
 * @param email empty for an account without a contact
 * @param directory the ACME server
 * @param dnsUpdates empty if no DNS server is configured
 */
record AcmeSettings(List<String> hostNames, String email, URI directory, Optional<DnsUpdates> dnsUpdates) {
    private static final Pattern HOST = Pattern.compile("[a-z0-9.-]{1,253}");

    /**
     * How the challenges of wildcards get into the DNS.
     *
     * @param server not resolved yet
     * @param alias the name that gets all challenges; empty if each domain gets its own
     */
    record DnsUpdates(InetSocketAddress server, String alias, Duration propagationDelay) {}

    static AcmeSettings of(Map<String, Object> properties) {
        SectionValues section = SectionValues.of(properties);
        List<String> names = section.texts("host_names").stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        return new AcmeSettings(
                names, section.text("email"), URI.create(section.text("directory_url")), dnsUpdates(section));
    }

    private static Optional<DnsUpdates> dnsUpdates(SectionValues section) {
        String server = section.text("dns_update_server");
        if (server.isEmpty()) {
            return Optional.empty();
        }
        // The schema allows only /PROTOCOL/HOST/tcp/PORT.
        String[] parts = server.split("/", -1);
        return Optional.of(new DnsUpdates(
                InetSocketAddress.createUnresolved(parts[2], Integer.parseInt(parts[4])),
                section.text("dns_challenge_alias"),
                section.duration("dns_propagation_delay")));
    }

    /** Whether the certificate is valid for a host name in lower case. A wildcard stands for one label. */
    boolean covers(String host) {
        return HOST.matcher(host).matches()
                && (hostNames.contains(host) || hostNames.contains(host.replaceFirst("^[^.]+", "*")));
    }
}
