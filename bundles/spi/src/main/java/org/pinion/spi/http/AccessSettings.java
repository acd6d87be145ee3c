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
package org.pinion.spi.http;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.PluginApi;
import org.pinion.spi.config.SectionValues;

/**
 * Whether an API requires authentication, and how it learns its clients' addresses. These are the keys of the settings template
 * {@code access}.
 *
 * @param authentication when callers have to authenticate; {@link HttpSettings#credentials} require it in any case
 * @param trustedProxies the reverse proxies whose {@code X-Forwarded-For} is believed: {@code /ip4} or {@code /ip6} addresses,
 *     optionally followed by {@code /ipcidr}
 * @param allowedHosts the DNS names under which browsers are served while the API requires no authentication. {@code *.example.org}
 *     matches all subdomains, and {@code *} every name if the API {@link HttpApi#isPublicToPages}
 */
@PluginApi
public record AccessSettings(Authentication authentication, List<Multiaddr> trustedProxies, List<String> allowedHosts) {
    /** Authentication is required once it is in use, and no proxy is trusted. */
    public static final AccessSettings DEFAULT = new AccessSettings(Authentication.AUTO, List.of());

    /** Copies the lists. */
    public AccessSettings {
        trustedProxies = List.copyOf(trustedProxies);
        allowedHosts = List.copyOf(allowedHosts);
    }

    /** Settings that allow the host names which no public DNS server resolves. */
    public AccessSettings(Authentication authentication, List<Multiaddr> trustedProxies) {
        this(authentication, trustedProxies, List.of("*.localhost", "*.internal", "*.svc", "*.cluster.local"));
    }

    /** When an API without {@code basic_auth_credentials} requires authentication. */
    public enum Authentication {
        /** While {@link org.pinion.spi.access.ApiAuthentication#isRequired}. */
        AUTO,
        /** Always. */
        REQUIRED,
        /** Never. */
        NONE
    }

    /**
     * Reads the keys {@code authentication}, {@code trusted_proxies} and {@code allowed_hosts}; a missing key has its default.
     *
     * @param section component properties: service.json's keys with dots
     * @throws IllegalArgumentException if a value is invalid
     */
    public static AccessSettings of(Map<String, ?> section) {
        SectionValues values = SectionValues.of(section);
        return new AccessSettings(
                section.containsKey("authentication")
                        ? Authentication.valueOf(values.text("authentication").toUpperCase(Locale.ROOT))
                        : Authentication.AUTO,
                section.containsKey("trusted.proxies") ? values.addresses("trusted_proxies") : List.of(),
                section.containsKey("allowed.hosts") ? values.texts("allowed_hosts") : DEFAULT.allowedHosts);
    }

    /** The same for an API that stays open when the cluster gets users, unless it is set to {@code required}. */
    public AccessSettings publicByDefault() {
        return authentication == Authentication.AUTO
                ? new AccessSettings(Authentication.NONE, trustedProxies, allowedHosts)
                : this;
    }
}
