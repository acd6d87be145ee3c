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

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.pinion.spi.ClusterException;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.CreatedCredentials;

/** Names the credentials of all kinds that end with a token or a user. Any thread; blocks. */
final class Creations {
    private final UserStore store;
    private final List<CreatedCredentials> sources;
    private final InstantSource clock;

    Creations(UserStore store, Parts parts, InstantSource clock) {
        this.store = store;
        this.clock = clock;
        sources = parts.all(CreatedCredentials.class, () -> {});
    }

    /** An indented line for each that ends with a revocation; empty if there is none. The command names the tokens in {@code own} itself. */
    String endingWith(String revocation, Predicate<Token> own) {
        Instant now = clock.instant();
        List<String> names = new ArrayList<>();
        store.tokens
                .list("")
                .filter(token ->
                        !own.test(token) && store.endsWith(token, revocation) && store.tokens.isValid(token, now))
                .forEach(token -> names.add(token.title()));
        Collections.sort(names);
        for (CreatedCredentials source : sources) {
            try {
                names.addAll(source.endingWith(revocation));
            } catch (ClusterException e) {
                // A revocation must not depend on the other features.
                names.add("possibly others, which could not be listed: " + e.getMessage());
            }
        }
        return UserContent.indented(names);
    }
}
