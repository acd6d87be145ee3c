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
package org.pinion.access.users;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.spi.access.internal.Users;
import org.pinion.toolkit.credential.CredentialOwner;

/**
 * One lifetime of a user's name, from its addition to its removal.
 *
 * @param user the name
 * @param generation how often a user of that name had been removed before. Peers that add the same name during a partition
 *     arrive at the same account, and the tokens of an earlier one never belong to a later one.
 */
record Account(String user, int generation) {
    private static final Pattern LOCAL_NAME = Pattern.compile("[a-z0-9][a-z0-9._@-]{0,63}");
    private static final Pattern EXTERNAL_NAME = Pattern.compile("[a-z][a-z0-9-]*:[!-.0-~]+");
    private static final Pattern KEY = Pattern.compile("([^/]+)/([0-9]{1,9})");

    static boolean isName(String user) {
        return LOCAL_NAME.matcher(user).matches()
                || (user.length() <= Users.MAX_NAME_LENGTH
                        && EXTERNAL_NAME.matcher(user).matches());
    }

    static Optional<Account> ofKey(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches() && isName(parts.group(1))
                ? Optional.of(new Account(parts.group(1), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    CredentialOwner owner() {
        return new CredentialOwner(user, generation, true);
    }

    String key() {
        return user + "/" + generation;
    }
}
