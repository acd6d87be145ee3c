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

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;
import org.xbill.DNS.Update;

/**
 * Puts the responses to DNS-01 challenges into the DNS by dynamic updates. Each is added and deleted by its value, so several
 * peers can order the same wildcard at once. Blocks; for one thread at a time.
 *
 * @spec RFC 2136 and RFC 8945
 */
final class DnsChallenges {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeApi.PID);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final long TTL_SECONDS = 60;

    private final AcmeSettings settings;
    private final String key;
    private final List<Offered> offered = new ArrayList<>();

    private record Offered(Name zone, TXTRecord record) {}

    /** {@code key} is {@code ALGORITHM:NAME:SECRET}, or empty. */
    DnsChallenges(AcmeSettings settings, String key) {
        this.settings = settings;
        this.key = key;
    }

    /** Fails if a wildcard is wanted and cannot be validated, so that no order is made in vain. */
    void checkConfigured() throws IOException {
        if (settings.hostNames().stream().anyMatch(name -> name.startsWith("*"))
                && (settings.dnsUpdates().isEmpty() || key.isEmpty())) {
            throw new IOException("a wildcard needs api.acme.dns_update_server and api.acme.dns_update_key");
        }
    }

    private AcmeSettings.DnsUpdates updates() {
        return settings.dnsUpdates().orElseThrow();
    }

    /** Adds the response for a domain. It stays until {@link #withdrawAll}. */
    void offer(String domain, String response) throws IOException {
        String alias = updates().alias();
        Name name = Name.fromString(alias.isEmpty() ? "_acme-challenge." + domain : alias, Name.root);
        Offered challenge = new Offered(zoneOf(name), new TXTRecord(name, DClass.IN, TTL_SECONDS, response));
        // An update whose response is lost may have taken effect.
        offered.add(challenge);
        Update update = new Update(challenge.zone);
        update.add(challenge.record);
        apply(update, name);
    }

    /** How long the secondary servers need to copy what was offered. */
    Duration propagationDelay() {
        return offered.isEmpty() ? Duration.ZERO : updates().propagationDelay();
    }

    /** A record that cannot be deleted does no harm, so that is only logged. */
    void withdrawAll() {
        for (Offered challenge : offered) {
            Update update = new Update(challenge.zone);
            update.delete(challenge.record);
            try {
                apply(update, challenge.record.getName());
            } catch (IOException e) {
                LOG.warn("a TXT record of {} may be left over: {}", challenge.record.getName(), e.getMessage());
            }
        }
        offered.clear();
    }

    /** A server names the zone in its response, also if the name does not exist. */
    private Name zoneOf(Name name) throws IOException {
        Message response =
                send(resolver(), Message.newQuery(org.xbill.DNS.Record.newRecord(name, Type.SOA, DClass.IN)));
        return Stream.of(Section.ANSWER, Section.AUTHORITY)
                .flatMap(section -> response.getSection(section).stream())
                .filter(record -> record instanceof SOARecord && name.subdomain(record.getName()))
                .map(org.xbill.DNS.Record::getName)
                .findFirst()
                .orElseThrow(() -> new IOException(server() + " has no zone with " + name
                        + "; check dns_update_server, and set dns_challenge_alias if that name is a CNAME record"));
    }

    private void apply(Update update, Name name) throws IOException {
        SimpleResolver resolver = resolver();
        String[] parts = key.split(":", 3);
        resolver.setTSIGKey(new TSIG(parts[0], parts[1], parts[2]));
        Message response = send(resolver, update);
        if (response.getRcode() != Rcode.NOERROR) {
            throw new IOException(server() + " refused the update of " + name + " with "
                    + Rcode.string(response.getRcode()) + "; check dns_update_key, what it may update, and the clock");
        }
    }

    private SimpleResolver resolver() {
        InetSocketAddress server = updates().server();
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress(server.getHostString(), server.getPort()));
        resolver.setTCP(true);
        resolver.setTimeout(TIMEOUT);
        return resolver;
    }

    private Message send(SimpleResolver resolver, Message request) throws IOException {
        if (resolver.getAddress().isUnresolved()) {
            throw new IOException("the name of " + server() + " does not resolve");
        }
        try {
            return resolver.send(request);
        } catch (IOException e) {
            throw new IOException(server() + " did not respond", e);
        }
    }

    private String server() {
        InetSocketAddress server = updates().server();
        return "the DNS server " + server.getHostString() + " port " + server.getPort();
    }
}
