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

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.pinion.spi.access.Caller;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;

/** The endpoint that tells callers how the peer has identified them. */
final class WhoAmI {
    private static final ApiSchema CALLER = ApiSchema.OBJECT
            .field("kind", ApiSchema.STRING.describedAs("operator or user"))
            .field("user", ApiSchema.STRING)
            .field("role", ApiSchema.STRING.describedAs("read, add, own, manage or admin"))
            .field("credential", ApiSchema.STRING.describedAs("Empty if the API requires no authentication"))
            .field("sees_all_pins", ApiSchema.BOOLEAN)
            .field("attributes", ApiSchema.OBJECT);

    private WhoAmI() {}

    static Endpoint endpoint() {
        return Endpoint.get("WhoAmI", "/whoami", "Shows the user and the role of the caller")
                .tag(Tags.PINION)
                .permission(Permission.READ)
                .callerScoped()
                .response(Payload.json(CALLER))
                .command(EndpointCommand.of("whoami"))
                .json(call -> describe(call.exchange().caller()));
    }

    private static Map<String, Object> describe(Caller caller) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kind", caller.kind().name().toLowerCase(Locale.ROOT));
        json.put("user", caller.user());
        json.put("role", caller.role().text());
        json.put("credential", caller.credential());
        json.put("sees_all_pins", caller.seesAllPins());
        json.put("attributes", new TreeMap<>(caller.attributes()));
        return json;
    }
}
