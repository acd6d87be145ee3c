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
package org.pinion.toolkit.internal;

import java.util.regex.Pattern;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.Users;

/**
 * The form of published names, and who may change them. The cluster's names are DNS labels, such as {@code blog}, and a user's names
 * end in the user, as in {@code blog@alice}. No record assigns a name, so neither a partition nor a restore can pass it to another
 * user, and no user can take a name to which a domain or a token refers. Pure.
 */
public final class SiteNames {
    private static final Pattern NAME =
            Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(@[!-.0-~]{1," + Users.MAX_NAME_LENGTH + "})?");

    private SiteNames() {}

    /** Whether a text is a label, with or without a user. */
    public static boolean isValid(String name) {
        return NAME.matcher(name).matches();
    }

    /** The user to whom a name belongs; empty for the cluster's names. */
    public static String owner(String name) {
        int at = name.indexOf('@');
        return at < 0 ? "" : name.substring(at + 1);
    }

    /** The name that a caller means: for one who cannot see the cluster's {@code blog}, that label stands for their own. */
    public static String qualify(String name, Caller caller) {
        if (caller.kind() != Caller.Kind.USER || name.contains("@") || caller.seesName(name)) {
            return name;
        }
        String own = caller.attributes().getOrDefault(Caller.PUBLISH_NAME, name + "@" + caller.user());
        return own.startsWith(name + "@") ? own : name;
    }

    /** Whether a caller's credential covers changes of a name. Publishing a user's name also needs {@link SelfService}. */
    public static boolean mayChange(String name, Caller caller) {
        String only = caller.attributes().get(Caller.PUBLISH_NAME);
        return caller.role().includes(Role.MANAGE)
                || (only == null ? caller.role().includes(Role.OWN) && caller.ownsName(name) : only.equals(name));
    }
}
