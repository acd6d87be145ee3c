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
package org.pinion.common;

import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/**
 * Lets an endpoint ask a person before a risky change, without stopping scripts. The endpoint declares {@link #PARAMETER}, which its
 * command sets in a terminal. The command shows the warning of a response with {@link #STATUS}, and after a yes repeats the request
 * without the parameter. Any thread.
 */
public final class Confirmation {
    /** The status of a response that asks: Precondition Required. */
    public static final int STATUS = 428;

    /** The parameter with which a client says that it can ask. */
    public static final Parameter PARAMETER = Parameter.query(
            "ask",
            ApiSchema.BOOLEAN.with("format", "confirmation"),
            "Stops with a warning (status 428) before a risky change; in a terminal, the command asks unless this is false");

    private Confirmation() {}

    /**
     * Returns only if the client cannot ask or has asked already. Call it before any change.
     *
     * @throws HttpStatusException with the warning
     */
    public static void require(EndpointCall call, String warning) {
        if (call.flag(PARAMETER.name())) {
            throw new HttpStatusException(STATUS, warning);
        }
    }
}
