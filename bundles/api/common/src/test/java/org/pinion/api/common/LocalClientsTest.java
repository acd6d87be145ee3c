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
package org.pinion.api.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.spi.http.Exchange;

/** The callers that get lasting access from an API that requires no authentication. */
class LocalClientsTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, accept, */*, true",
        "::1, origin, http://[::1]:9094, true",
        "127.0.0.1, origin, http://localhost:9094, true",
        "'', accept, */*, true",
        "shell, accept, */*, true",
        "10.0.0.7, accept, */*, false",
        "127.0.0.1, x-forwarded-for, 10.0.0.7, false",
        "127.0.0.1, origin, http://localhost.example.org:9094, false"
    })
    void onlyDirectClientsOnThisMachineAreLocal(String remote, String header, String value, boolean local) {
        Exchange.Request request = new Exchange.Request(
                "POST", "/invitations", Map.of(), Map.of(), Map.of(header, List.of(value)), "/invitations", remote);

        assertThat(LocalClients.isLocal(request)).isEqualTo(local);
    }
}
