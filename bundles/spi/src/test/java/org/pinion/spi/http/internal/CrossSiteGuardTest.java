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
package org.pinion.spi.http.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.spi.http.Exchange;

class CrossSiteGuardTest {
    private static Exchange.Request request(String method, String fields) {
        Map<String, List<String>> headers = new HashMap<>(Map.of("host", List.of("127.0.0.1:9094")));
        for (String field : fields.split("&")) {
            String[] pair = field.split(": ", 2);
            headers.put(pair[0].strip(), List.of(pair[1].strip()));
        }
        return new Exchange.Request(method, "/", Map.of(), Map.of(), headers, "/", "127.0.0.1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | user-agent: curl/8                                                       | ''
            GET  | user-agent: curl/8                                                       | ''
            POST | user-agent: Mozilla/5.0 WindowsPowerShell                                | ''
            POST | origin: http://127.0.0.1:9094                                            | ''
            POST | origin: http://127.0.0.1:8080                                            | http://127.0.0.1:8080
            POST | origin: null                                                             | null
            POST | origin: https://a & sec-fetch-site: same-origin                          | ''
            POST | origin: http://a & host: a & sec-fetch-site: cross-site                  | http://a
            POST | origin: chrome-extension://x & sec-fetch-site: none                      | chrome-extension://x
            POST | sec-fetch-site: cross-site                                               | null
            POST | origin: http://a:7000 & x-pinion-same-origin: 1                          | ''
            POST | origin: http://a & x-pinion-same-origin: 1 & sec-fetch-site: same-site   | http://a
            POST | origin: http://a:7000 & x-forwarded-host: A:7000, inner                  | ''
            POST | origin: http://inner & x-forwarded-host: a, inner                        | http://inner
            POST | origin: http://a & x-forwarded-host: a:80                                | ''
            POST | origin: http://a:7000 & x-forwarded-host: a & x-forwarded-port: 7000     | ''
            POST | origin: http://a:8080 & x-forwarded-host: a                              | http://a:8080
            POST | origin: http://a:7000 & forwarded: for=b;host="a:7000";proto=http        | ''
            GET  | user-agent: Mozilla/5.0                                                  | null
            GET  | sec-fetch-site: none                                                     | null
            GET  | referer: https://a/page                                                  | https://a
            GET  | referer: http://127.0.0.1:9094/ui                                        | ''
            """)
    void namesTheOriginOfForeignPagesOnly(String method, String headers, String origin) {
        assertThat(CrossSiteGuard.foreignOrigin(request(method, headers)).orElse(""))
                .isEqualTo(origin);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            origin: http://rebound:9094 & host: rebound:9094                    | true
            origin: http://rebound:9094 & x-pinion-same-origin: 1               | true
            origin: http://1.2.3.4.rebound & host: 1.2.3.4.rebound              | true
            origin: http://10.0.0.2:9094                                        | true
            origin: http://127.0.0.1:9094                                       | false
            origin: http://[::1]:9094 & host: [::1]:9094                        | false
            origin: https://named & sec-fetch-site: same-origin                 | false
            """)
    void doesNotTrustANameThatMayHaveBeenRebound(String headers, boolean unverified) {
        assertThat(CrossSiteGuard.unverifiedOrigin(request("POST", headers)).isPresent())
                .isEqualTo(unverified);
    }
}
