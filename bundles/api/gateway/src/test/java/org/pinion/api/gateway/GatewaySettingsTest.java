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

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.config.TestSection;

class GatewaySettingsTest {
    @Test
    void aSectionWithoutAScopeServesOnlyWhatTheClusterPins() {
        assertThat(GatewaySettings.of(TestSection.of("api.gateway", Map.of())).scope())
                .isEqualTo(GatewaySettings.Scope.CLUSTER);
    }

    @ParameterizedTest
    @CsvSource({
        "blog, key, 443, true, https://blog.example/",
        "blog, key, 80, false, http://blog.example/",
        "docs, listed, 8443, true, https://docs.example:8443/",
        "shop, key, 443, true, https://key.ipns.gateway.example/",
        "blog, key, 8080, false,"
    })
    void aGatewayThatFacesVisitorsLinksToTheSitesOwnHost(
            String name, String key, String port, boolean hasTls, String link) {
        GatewaySettings settings = new GatewaySettings(
                GatewaySettings.Scope.CLUSTER,
                Map.of("www.blog.example", "blog", "blog.example", "blog", "docs.example", "/ipns/listed"),
                Set.of("gateway.example"),
                GatewaySettings.DnsLinkHosts.NONE,
                0);

        assertThat(settings.link(name, key, port, hasTls)).isEqualTo(Optional.ofNullable(link));
    }
}
