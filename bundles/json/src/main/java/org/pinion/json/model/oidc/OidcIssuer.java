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
package org.pinion.json.model.oidc;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The response of {@code GET /oidc}: the issuer, and whether the console can sign in with it. */
public record OidcIssuer(
        String issuer,
        boolean signIn,

        @DocumentField(value = "Further issuers with which the console can sign in", optional = true) @Nullable
        List<OidcNamedIssuer> others)
        implements Document {
    /** Copies the list. */
    public OidcIssuer {
        others = others == null ? null : List.copyOf(others);
    }
}
