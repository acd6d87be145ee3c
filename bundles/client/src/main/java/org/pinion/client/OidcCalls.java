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
package org.pinion.client;

import java.net.URI;
import org.pinion.json.model.oidc.OidcAuthorization;
import org.pinion.json.model.oidc.OidcIssuer;
import org.pinion.json.model.oidc.OidcSession;

/**
 * Signs a person in with the cluster's OpenID Connect issuer, as the console does. These calls need no credentials.
 * See {@link ClusterTopics} for threads and errors.
 */
public final class OidcCalls {
    private final DocumentCalls calls;
    private final String issuer;

    OidcCalls(DocumentCalls calls) {
        this(calls, "");
    }

    private OidcCalls(DocumentCalls calls, String issuer) {
        this.calls = calls;
        this.issuer = issuer;
    }

    /** The issuers, and whether they offer a sign-in. Fails with 501 if none is configured. */
    public OidcIssuer issuers() {
        return calls.request("GET", "/oidc").one(OidcIssuer.class);
    }

    /** The same calls for one of {@link OidcIssuer#others}, instead of the main issuer. */
    public OidcCalls withIssuer(String name) {
        return new OidcCalls(calls, name);
    }

    /** Begins a sign-in. Send the browser to the result's URL, and check that it returns with the same state. */
    public OidcAuthorization authorize(URI redirect) {
        return calls.request("POST", "/oidc/authorize")
                .send(new Start(issuer, redirect.toString()), OidcAuthorization.class);
    }

    /** Exchanges the code with which the browser has returned for a bearer token. */
    public OidcSession exchange(OidcAuthorization begun, URI redirect, String code) {
        return calls.request("POST", "/oidc/token")
                .send(new CodeGrant(issuer, code, begun.codeVerifier(), redirect.toString()), OidcSession.class);
    }

    /** Exchanges the refresh token of a session for a new bearer token. */
    public OidcSession refresh(String refreshToken) {
        return calls.request("POST", "/oidc/token").send(new RefreshGrant(issuer, refreshToken), OidcSession.class);
    }

    private record Start(String name, String redirectUri) {}

    private record CodeGrant(String name, String code, String codeVerifier, String redirectUri) {}

    private record RefreshGrant(String name, String refreshToken) {}
}
