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
package org.pinion.client.catalogue.importing;

import java.time.Duration;
import java.util.Map;

/**
 * How to reach a source.
 *
 * @param address a URL, {@code host:port} or a multiaddress
 * @param token the secret; empty for none
 * @param tokenVariable the environment variable that can hold the token, for messages
 * @param idleTimeout how long the source may send nothing
 * @param environment may name HTTP proxies
 */
public record SourceAccess(
        String address, String token, String tokenVariable, Duration idleTimeout, Map<String, String> environment) {
    /** The same without an ending of the address that users often copy along, such as {@code /pins}. */
    SourceAccess withoutSuffix(String path) {
        String base = address.replaceFirst(path + "/*$", "");
        return new SourceAccess(base, token, tokenVariable, idleTimeout, environment);
    }

    /** Never shows the token. */
    @Override
    public String toString() {
        return "SourceAccess[" + address + "]";
    }
}
