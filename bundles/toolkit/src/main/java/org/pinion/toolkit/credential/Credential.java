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
package org.pinion.toolkit.credential;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.internal.Users;

/**
 * What {@link Credentials} has to know about a row. None of it may change once the row has been issued.
 *
 * @param id public and never used again; the key of the row
 * @param owner null for a credential of the operator, which ends with no user
 * @param expires when it stops working; null for never
 * @param parent the ID of a credential of the same kind whose revocation ends this one too; null for none
 * @param tokenRevocations keys in {@link Users#REVOCATIONS_TABLE} of which any one ends it too, namely those of its {@link Creator}. It must not
 *     expire after its creator, whose revocation is then pruned.
 */
public record Credential(
        String id,
        @Nullable CredentialOwner owner,
        @Nullable Instant expires,
        @Nullable String parent,
        List<String> tokenRevocations) {
    /** Copies the list. */
    public Credential {
        tokenRevocations = List.copyOf(tokenRevocations);
    }

    /** A credential that ends with no token of another kind. */
    public Credential(String id, @Nullable CredentialOwner owner, @Nullable Instant expires, @Nullable String parent) {
        this(id, owner, expires, parent, List.of());
    }

    /** A credential without a parent. */
    public Credential(String id, @Nullable CredentialOwner owner, @Nullable Instant expires) {
        this(id, owner, expires, null);
    }
}
