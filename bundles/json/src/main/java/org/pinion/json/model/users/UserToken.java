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

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** A line of {@code GET /tokens}. */
public record UserToken(
        String id,
        String name,
        String user,

        @DocumentField(choices = {"read", "add", "own", "manage", "admin"})
        String role,

        boolean allPins,
        @DocumentField(optional = true) @Nullable String publish,

        @DocumentField(choices = {"active", "expired", "revoked"})
        String state,

        Instant created,
        @DocumentField(optional = true) @Nullable Instant expires,

        @DocumentField(value = "Updated at most once an hour", optional = true) @Nullable
        Instant lastUsed,

        @DocumentField(value = "The ID of the token from which it is derived, and with which it ends", optional = true)
        @Nullable
        String parent)
        implements Document {}
