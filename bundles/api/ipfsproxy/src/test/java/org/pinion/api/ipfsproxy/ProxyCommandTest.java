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
package org.pinion.api.ipfsproxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.access.Role;
import org.pinion.spi.http.Exchange;

/** The least role that may send each request through the proxy. */
class ProxyCommandTest {
    @ParameterizedTest
    @CsvSource({
        "POST, /api/v0/cat?arg=x, READ",
        "POST, /api/v0/cat/QmX, READ",
        "POST, /api/v0/refs?arg=x, READ",
        "POST, /api/v0/pin/ls, READ",
        "GET, /api/v0/pin/ls/QmX, READ",
        "POST, /api/v0/add?pin=true, ADD",
        "POST, /api/v0/pin/add/QmX, ADD",
        "POST, /api/v0/pin%2Fadd?arg=x, ADD",
        "POST, /api/v0/pin/rm/QmX, OWN",
        "PUT, /api/v0/pin/update, OWN",
        "POST, /api/v0/repo/stat, MANAGE",
        // These leave data that no quota counts.
        "POST, /api/v0/add?pin=false, ADMIN",
        "POST, /api/v0/add?pin=true&pin=0, ADMIN",
        "POST, /api/v0/add?no-pin=1, ADMIN",
        "POST, /api/v0/add?to-files=, ADMIN",
        "POST, /api/v0/add?nocopy=true, ADMIN",
        "POST, /api/v0/add?n=true&only-hash=false, ADMIN",
        "POST, /api/v0/block/put, ADMIN",
        "POST, /api/v0/block/put?pin=true, ADMIN",
        "POST, /api/v0/dag/put?pin=true, ADMIN",
        "POST, /api/v0/dag/import?pin-roots=true, ADMIN",
        // The node could take these for commands on its own pins.
        "POST, /api/v0/pin/rm/, ADMIN",
        "POST, /api/v0//pin/rm, ADMIN",
        "POST, /api/v0/pin/update/QmX, ADMIN",
        "POST, /api/v0/add/x, ADMIN",
        "DELETE, /api/v0/pin/rm, ADMIN",
        "POST, /api/v0/cat/../pin/rm, ADMIN",
        "POST, /api/v0/cat/%2e%2e%2fpin%2frm, ADMIN",
        "POST, /api/v0/refs/local, ADMIN",
        "POST, /api/v0/version/deps, ADMIN",
        "POST, /api/v0/key/list, ADMIN",
        "OPTIONS, /debug/pprof/heap, ADMIN",
        "OPTIONS, /api/v0/../../debug/vars, ADMIN"
    })
    void aRequestNeedsItsRole(String method, String target, Role least) {
        Requirement requirement = ProxyCommand.requirement(request(method, target));

        assertThat(Caller.ANONYMOUS.meets(requirement)).isFalse();
        for (Role role : Role.values()) {
            assertThat(Caller.user("u", role, "").meets(requirement))
                    .as(role.text())
                    .isEqualTo(role.includes(least));
        }
    }

    @Test
    void aPreflightOfACommandNeedsNoCredentials() {
        assertThat(ProxyCommand.requirement(request("OPTIONS", "/api/v0/pin/add?arg=x")))
                .isEqualTo(Requirement.NONE);
    }

    private static Exchange.Request request(String method, String target) {
        URI uri = URI.create(target);
        Map<String, List<String>> query = new HashMap<>();
        if (uri.getQuery() != null) {
            for (String pair : uri.getQuery().split("&", -1)) {
                String[] sides = pair.split("=", 2);
                query.computeIfAbsent(sides[0], name -> new ArrayList<>()).add(sides[1]);
            }
        }
        return new Exchange.Request(method, uri.getPath(), Map.of(), query, Map.of(), target, "");
    }
}
