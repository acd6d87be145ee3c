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

import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.access.internal.Users;

/**
 * The user with whom a credential ends. It is a document, so a row can have it as a field.
 *
 * @param user the user's name
 * @param generation see {@link Users#generation}; it keeps a credential from passing to the name's next user
 * @param added whether the table of users has to have the user; those of an OpenID Connect issuer need not be in it
 */
public record CredentialOwner(String user, int generation, boolean added) {
    /** The record that exists once this user has been removed. */
    public CredentialTerms.Revocation removal() {
        return new CredentialTerms.Revocation(Users.REVOCATIONS_TABLE, "user/" + account());
    }

    String account() {
        return user + "/" + generation;
    }
}
