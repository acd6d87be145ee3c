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

import java.util.Objects;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.part.Parts;

/**
 * What the administrator lets users do for themselves. It is a service while the section {@code access.selfservice} is set.
 *
 * @param tokens whether users derive tokens from their own
 * @param restore whether users undo their own unpins
 * @param names how many names each user may publish
 */
public record SelfService(boolean tokens, boolean restore, int names) {
    /** The attribute of a {@link Caller} that holds the ID of the cluster's token in use. */
    public static final String TOKEN_ID = "token-id";

    /** The attribute of a {@link Caller} that holds the ID of the token from which the one in use is derived. */
    public static final String PARENT_TOKEN_ID = "parent-token-id";

    private static final SelfService OFF = new SelfService(false, false, 0);

    /** The settings in force, which allow nothing while the service is absent. Never blocks. */
    public static SelfService of(Parts parts) {
        return Objects.requireNonNullElse(parts.of(SelfService.class).now(), OFF);
    }

    /** Tells a refused user how an administrator sets a key, as in {@code tokens true}. */
    public static String advice(String assignment) {
        return "an administrator allows that with \"config set access.selfservice." + assignment + "\"";
    }

    /** Whether a caller can create a token. */
    public boolean letsCreateTokens(Caller caller) {
        return caller.role() == Role.ADMIN
                || (tokens
                        && caller.role().includes(Role.OWN)
                        && caller.attributes().containsKey(TOKEN_ID)
                        && !caller.attributes().containsKey(PARENT_TOKEN_ID));
    }

    /** Whether a caller can undo an unpin. */
    public boolean letsRestore(Caller caller) {
        return caller.role().includes(restore ? Role.OWN : Role.MANAGE);
    }

    /** Whether there is a name that a caller can publish. */
    public boolean letsPublish(Caller caller) {
        if (caller.role().includes(Role.MANAGE)) {
            return true;
        }
        String only = caller.attributes().get(Caller.PUBLISH_NAME);
        return only == null
                ? names > 0 && caller.role().includes(Role.OWN)
                : caller.role().includes(Role.ADD)
                        && (names > 0 || SiteNames.owner(only).isEmpty());
    }
}
