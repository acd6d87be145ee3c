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
package org.pinion.api.server.dispatch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.http.HttpApi;

/** Decides whether two APIs can share an address. */
final class AddressSharing {
    /** The settings that apply to a connection before its API is known, by their keys in service.json. */
    private static final Map<String, Function<HttpApi, Object>> CONNECTION = new LinkedHashMap<>();

    static {
        CONNECTION.put("ssl_cert_file and ssl_key_file", api -> api.settings().tls());
        CONNECTION.put("basic_auth_credentials", api -> api.settings().credentials());
        CONNECTION.put("max_header_bytes", api -> api.settings().maxHeaderBytes());
        CONNECTION.put("read_header_timeout", api -> api.settings().timeouts().readHeader());
        CONNECTION.put("idle_timeout", api -> api.settings().timeouts().idle());
        CONNECTION.put("length of request lines", HttpApi::maxRequestLineBytes);
    }

    private AddressSharing() {}

    /** Returns why the APIs cannot share an address, or null if they can. */
    static @Nullable String conflict(ApiHandler present, ApiHandler candidate) {
        String name = present.api().name();
        for (Map.Entry<String, Function<HttpApi, Object>> one : CONNECTION.entrySet()) {
            if (!one.getValue().apply(present.api()).equals(one.getValue().apply(candidate.api()))) {
                return name + " listens there with a different " + one.getKey() + "; give "
                        + candidate.api().name() + " the same, or an address of its own";
            }
        }
        String clash = present.hasFallback() && candidate.hasFallback()
                ? "all unmatched requests"
                : present.router().clash(candidate.router()).orElse(null);
        return clash == null
                ? null
                : name + " listens there and serves " + clash + ", as "
                        + candidate.api().name() + " does; give one of them another address";
    }
}
