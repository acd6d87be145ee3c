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
package org.pinion.api.server.auth;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The header {@code Authorization} of a request.
 *
 * @param header its value; empty if there is none
 * @param token the bearer token or the Basic password; empty if there is neither
 * @param basic whether the scheme is Basic
 */
record Credential(String header, String token, boolean basic) {
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";

    static Credential of(String header) {
        if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return new Credential(header, header.substring(BEARER.length()).strip(), false);
        }
        if (header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            String pair = pair(header);
            return new Credential(header, pair.contains(":") ? pair.substring(pair.indexOf(':') + 1) : "", true);
        }
        return new Credential(header, "", false);
    }

    /** The user name of Basic authentication. */
    String user() {
        String pair = pair(header);
        return pair.substring(0, Math.max(0, pair.indexOf(':')));
    }

    private static String pair(String header) {
        try {
            return new String(
                    Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notBase64) {
            return "";
        }
    }

    /** Whether it can be a password of {@code basic_auth_credentials}, or a JSON Web Token that is signed with one. */
    boolean mayBeOperators() {
        return basic || token.indexOf('.') >= 0;
    }

    /** Never shows the secret. */
    @Override
    public String toString() {
        return basic ? "Basic" : "Bearer";
    }
}
