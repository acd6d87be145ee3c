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
package org.pinion.client;

import java.util.Map;
import org.pinion.common.http.ProxyVariables;

/**
 * Which HTTP proxy a connection goes through, by the environment's variables as programs written in Go read them:
 * {@code HTTP_PROXY}, {@code HTTPS_PROXY}, {@code NO_PROXY}, each also in lower case. Nothing on this machine is reached
 * through a proxy. Any thread.
 */
public final class Proxies {
    /** Connections are direct. */
    public static final Proxies NONE = new Proxies(ProxyVariables.NONE);

    final ProxyVariables variables;

    private Proxies(ProxyVariables variables) {
        this.variables = variables;
    }

    /** What an environment says. */
    public static Proxies of(Map<String, String> environment) {
        return new Proxies(new ProxyVariables(environment));
    }
}
