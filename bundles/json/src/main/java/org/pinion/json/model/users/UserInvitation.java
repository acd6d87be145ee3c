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
package org.pinion.json.model.users;

import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The response of {@code POST /users/{name}/invitation}: all that a user needs to sign in from another machine. */
public record UserInvitation(
        String url,

        @DocumentField(
                "The SHA-256 hash, in hex, of the key of the cluster's authority; empty for a certificate from elsewhere")
        String fingerprint,

        @DocumentField("Shown only here") String token,
        @DocumentField("The next steps, for a person") String hint)
        implements Document {}
