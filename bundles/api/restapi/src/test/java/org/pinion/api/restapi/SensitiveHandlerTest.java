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
package org.pinion.api.restapi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.spi.http.Exchange;

/** The callers that get lasting access or a secret from an API that requires no authentication. */
class SensitiveHandlerTest {
    @ParameterizedTest
    @CsvSource({
        "POST, 127.0.0.1, accept, */*, true",
        "POST, ::1, origin, http://[::1]:9094, true",
        "POST, 127.0.0.1, origin, http://localhost:9094, true",
        "POST, '', accept, */*, true",
        "POST, 10.0.0.7, accept, */*, false",
        "POST, 2001:db8::1, accept, */*, false",
        "POST, 12D3KooWK99VoVxNE7XzyBwXEzW7xhK7Gpv85r9F3V3fyKSUKPH5, accept, */*, false",
        "POST, 127.0.0.1, x-forwarded-for, 10.0.0.7, false",
        "POST, 127.0.0.1, origin, http://localhost.example.org:9094, false",
        "GET, 127.0.0.1, host, localhost:9094, true",
        "GET, '', host, unix, true",
        "GET, 127.0.0.1, sec-fetch-site, same-origin, true",
        "GET, 127.0.0.1, host, rebound.example.org:9094, false",
        "HEAD, 127.0.0.1, host, rebound.example.org:9094, false",
        "GET, 127.0.0.1, origin, http://127.0.0.1:8080, false"
    })
    void onlyDirectClientsOnThisMachineAreLocal(
            String method, String remote, String header, String value, boolean local) {
        Exchange.Request request = new Exchange.Request(
                method, "/any", Map.of(), Map.of(), Map.of(header, List.of(value)), "/any", remote);

        assertThat(SensitiveHandler.isLocal(request)).isEqualTo(local);
    }
}
