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
package org.pinion.cli.ctl;

import java.util.Map;
import org.pinion.client.command.Options;

/**
 * The credentials of a request. A part that is absent is empty.
 *
 * @param password as {@code user:password}
 * @param source the option, variable or context that gave them; empty if none did
 */
record Credentials(String token, String password, String source) {
    static final Credentials NONE = new Credentials("", "", "");

    Credentials {
        token = token.strip();
        if (!isToken(token)) {
            throw CtlException.doing("parsing token", "it has spaces or other characters that no token has");
        }
    }

    static boolean isToken(String text) {
        return text.isEmpty() || text.chars().allMatch(c -> c > ' ' && c <= '~');
    }

    /** An option wins over a variable, and a token over a password. */
    static Credentials given(Options global, Map<String, String> environment) {
        if (global.has("basic-auth")) {
            return new Credentials(
                    global.value("token"),
                    global.value("basic-auth"),
                    global.has("token") ? "--token" : "--basic-auth");
        }
        String token = global.has("token") ? global.value("token") : environment.getOrDefault("CLUSTER_TOKEN", "");
        String password = environment.getOrDefault("CLUSTER_CREDENTIALS", "");
        if (token.isBlank() && !password.isEmpty()) {
            return new Credentials("", password, "CLUSTER_CREDENTIALS");
        }
        // An empty --token, as from an unset variable in a script, must not fall back to a stored token.
        if (global.has("token")) {
            return new Credentials(token, "", "--token");
        }
        return token.isBlank() ? NONE : new Credentials(token, "", "CLUSTER_TOKEN");
    }

    boolean isGiven() {
        return !source.isEmpty();
    }

    /** Never shows a secret. */
    @Override
    public String toString() {
        return "the credentials from " + source;
    }
}
