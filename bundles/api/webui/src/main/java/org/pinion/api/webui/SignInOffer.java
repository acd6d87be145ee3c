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
package org.pinion.api.webui;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pinion.json.PlainJson;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.http.AccessSettings.Authentication;
import org.pinion.spi.http.Exchange;

/**
 * What the console needs to know before a sign-in, so that it does not have to provoke a refusal. It never says whether a credential
 * is valid, because that would allow guesses that the audit log does not see.
 *
 * @param required whether requests are certain to be refused until the user has signed in
 * @param passwords whether the API has {@code basic_auth_credentials}
 * @param tokens whether an authenticator other than OpenID Connect is in use
 * @param issuers whether {@code GET /oidc} names issuers
 */
record SignInOffer(boolean required, boolean passwords, boolean tokens, boolean issuers) {
    private static final String OIDC = "oidc";
    /** These read only the header Authorization. A third party's may accept a header that a proxy adds. */
    private static final List<String> SHIPPED = List.of("tokens", OIDC);

    /**
     * Decides what to offer.
     *
     * @param inUse the names of the {@link Authenticator}s that are in use
     * @param hasAuthorization whether a proxy has added a credential to the request; the console sends none
     */
    static SignInOffer of(Authentication mode, boolean passwords, List<String> inUse, boolean hasAuthorization) {
        boolean closed =
                passwords || mode == Authentication.REQUIRED || (mode == Authentication.AUTO && !inUse.isEmpty());
        return new SignInOffer(
                closed && !hasAuthorization && SHIPPED.containsAll(inUse),
                passwords,
                closed && inUse.stream().anyMatch(name -> !name.equals(OIDC)),
                closed && inUse.contains(OIDC));
    }

    CompletionStage<Void> send(Exchange exchange) {
        return ConsoleBodies.answer(
                exchange,
                PlainJson.object("required", required, "passwords", passwords, "tokens", tokens, "issuers", issuers));
    }
}
