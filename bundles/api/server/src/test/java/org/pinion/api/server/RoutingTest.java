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
package org.pinion.api.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.util.URIUtil;
import org.junit.jupiter.api.Test;
import org.pinion.api.server.auth.CorsPolicy;
import org.pinion.api.server.dispatch.RequestTargets;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpSettings;

class RoutingTest {
    @Test
    void cleansPaths() {
        assertThat(RequestTargets.clean("/a/b")).isEqualTo("/a/b");
        assertThat(RequestTargets.clean("//a/./b//c")).isEqualTo("/a/b/c");
        assertThat(RequestTargets.clean("/a/../../b/")).isEqualTo("/b/");
        assertThat(RequestTargets.clean("/..")).isEqualTo("/");
    }

    @Test
    void decodesQueriesAsFormsAndDropsBrokenPairs() {
        assertThat(RequestTargets.query("a=1&a=2&b=x%20y+z&c&=e&d=%zz&&f=%C3%BC"))
                .isEqualTo(Map.of(
                        "a",
                        List.of("1", "2"),
                        "b",
                        List.of("x y z"),
                        "c",
                        List.of(""),
                        "",
                        List.of("e"),
                        "f",
                        List.of("ü")));
        assertThat(RequestTargets.query(null)).isEmpty();
    }

    @Test
    void encodesWhatALocationMustNotHold() {
        assertThat(URIUtil.encodePath("/a b/ü\r\n")).isEqualTo("/a%20b/%C3%BC%0D%0A");
    }

    @Test
    void matchesOneOriginPatternWithAStar() {
        CorsPolicy cors = new CorsPolicy(new HttpSettings.Cors(
                List.of("https://*.Example.com"),
                List.of("GET", "POST"),
                List.of("X-One"),
                List.of(),
                false,
                Duration.ofMinutes(10)));
        assertThat(preflight(cors, "https://a.example.com", "POST", "x-one"))
                .containsExactly(
                        "Vary: Origin, Access-Control-Request-Method, Access-Control-Request-Headers",
                        "Access-Control-Allow-Origin: https://a.example.com",
                        "Access-Control-Allow-Methods: POST",
                        "Access-Control-Allow-Headers: x-one",
                        "Access-Control-Max-Age: 600");
        assertThat(preflight(cors, "https://example.org", "POST", "")).hasSize(1);
        assertThat(preflight(cors, "https://a.example.com", "PUT", "")).hasSize(1);
        assertThat(preflight(cors, "https://a.example.com", "GET", "x-two")).hasSize(1);
    }

    @Test
    void letsOtherSitesChangeWhatTheRulesAllowAndNeverWithAKeptPassword() {
        CorsPolicy cors = new CorsPolicy(new HttpSettings.Cors(
                List.of("https://a.example"), List.of("POST"), List.of(), List.of(), false, Duration.ZERO));
        assertThat(cors.crossSiteRefusal(post("https://a.example", ""))).isNull();
        assertThat(cors.crossSiteRefusal(post("https://b.example", ""))).contains("https://b.example");
        assertThat(cors.crossSiteRefusal(post("https://a.example", "Basic bWU6eA==")))
                .isNotNull();
        CorsPolicy trusting = new CorsPolicy(new HttpSettings.Cors(
                List.of("https://a.example"), List.of("POST"), List.of(), List.of(), true, Duration.ZERO));
        assertThat(trusting.crossSiteRefusal(post("https://a.example", "Basic bWU6eA==")))
                .isNull();
    }

    private static Exchange.Request post(String origin, String authorization) {
        Map<String, List<String>> headers = authorization.isEmpty()
                ? Map.of("host", List.of("x"), "origin", List.of(origin))
                : Map.of("host", List.of("x"), "origin", List.of(origin), "authorization", List.of(authorization));
        return new Exchange.Request("POST", "/", Map.of(), Map.of(), headers, "/", "127.0.0.1");
    }

    private static List<String> preflight(CorsPolicy cors, String origin, String method, String headers) {
        List<String> answer = new ArrayList<>();
        Exchange.Request request = new Exchange.Request(
                "OPTIONS",
                "/",
                Map.of(),
                Map.of(),
                Map.of(
                        "origin",
                        List.of(origin),
                        "access-control-request-method",
                        List.of(method),
                        "access-control-request-headers",
                        List.of(headers)),
                "/",
                "127.0.0.1");
        cors.preflight(request, (name, value) -> answer.add(name + ": " + value));
        return answer;
    }
}
