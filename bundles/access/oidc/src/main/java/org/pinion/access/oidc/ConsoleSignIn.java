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
package org.pinion.access.oidc;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.common.RandomBytes;
import org.pinion.json.model.oidc.OidcAuthorization;
import org.pinion.json.model.oidc.OidcSession;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * The peer's part of the console's sign-in, which is the authorization code flow with PKCE. The peer computes the challenge,
 * because browsers offer no SHA-256 to pages over plain HTTP. It also calls the token endpoint, so that the console connects
 * only to its own origin and never sees the client's secret. It keeps no state: the browser holds the verifier. Blocks.
 *
 * @spec https://www.rfc-editor.org/rfc/rfc7636
 */
final class ConsoleSignIn {
    private static final int RANDOM_BYTES = 32;
    private static final int MAX_FIELD_LENGTH = 16 * 1024;

    private final Issuer issuer;
    private final JwtVerifier verifier;
    private final Client client;
    private final InstantSource clock;

    /**
     * The console as a client of the issuer.
     *
     * @param id its ID; empty if it is not one
     * @param secret its secret; empty for a public client
     * @param scopes what it requests
     * @param parameters further parameters of the authorization request
     */
    record Client(String id, String secret, List<String> scopes, Map<String, String> parameters) {
        boolean isOffered() {
            return !id.isEmpty();
        }

        @Override
        public String toString() {
            return id;
        }
    }

    ConsoleSignIn(Issuer issuer, JwtVerifier verifier, Client client, InstantSource clock) {
        this.issuer = issuer;
        this.verifier = verifier;
        this.client = client;
        this.clock = clock;
    }

    /** Where the browser goes, and what it keeps until it returns. The issuer checks the redirect URI. */
    OidcAuthorization begin(Map<String, ?> body) {
        URI endpoint = usable(issuer.metadata().authorizationEndpoint(), "authorization_endpoint");
        String state = random();
        String codeVerifier = random();
        Map<String, String> query = new HashMap<>(client.parameters());
        query.putAll(Map.of(
                "response_type", "code",
                "client_id", client.id(),
                "redirect_uri", field(body, "redirect_uri"),
                "scope", String.join(" ", client.scopes()),
                "state", state,
                "code_challenge", JwtVerifier.sha256(codeVerifier),
                "code_challenge_method", "S256"));
        return new OidcAuthorization(
                endpoint + (endpoint.getRawQuery() == null ? "?" : "&") + IssuerHttp.encode(query),
                state,
                codeVerifier);
    }

    /** Exchanges a code or a refresh token for a token that this peer accepts. */
    OidcSession exchange(Map<String, ?> body) {
        boolean refreshes = body.containsKey("refresh_token");
        Map<String, String> form = new HashMap<>();
        form.put("grant_type", refreshes ? "refresh_token" : "authorization_code");
        for (String name : refreshes ? List.of("refresh_token") : List.of("code", "code_verifier", "redirect_uri")) {
            form.put(name, field(body, name));
        }
        IssuerHttp.Response response = post(form);
        if (response.status() != 200) {
            throw new ClusterException(
                    ErrorCode.UNAUTHORIZED,
                    "the issuer refused the sign-in: "
                            + JwtVerifier.printable(response.text("error") + " " + response.text("error_description"))
                                    .strip());
        }
        return accepted(response);
    }

    private IssuerHttp.Response post(Map<String, String> form) {
        URI endpoint = usable(issuer.metadata().tokenEndpoint(), "token_endpoint");
        String authorization = "";
        if (client.secret().isEmpty()) {
            form.put("client_id", client.id());
        } else {
            String pair = IssuerHttp.encode(client.id()) + ":" + IssuerHttp.encode(client.secret());
            authorization = "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
        }
        try {
            IssuerHttp.Response response = issuer.http().post(endpoint, form, authorization);
            // Auth0 refuses a dead grant with 403. Without an OAuth error, that status is from a proxy or a firewall.
            if (response.status() == 403 && response.text("error").isEmpty()) {
                throw new IOException(endpoint + ": status 403");
            }
            return response;
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the OpenID Connect issuer is unavailable (" + e.getMessage() + "); try again",
                    e);
        }
    }

    /** Many issuers' access tokens are opaque or meant for their own API; the ID token is then used if its audience fits. */
    private OidcSession accepted(IssuerHttp.Response response) {
        ClusterException refusal = null;
        for (String field : List.of("access_token", "id_token")) {
            try {
                Optional<JwtVerifier.Verified> verified = verifier.verify(response.text(field));
                if (verified.isPresent()) {
                    return new OidcSession(
                            response.text(field),
                            Duration.between(clock.instant(), verified.get().expires())
                                    .toSeconds(),
                            response.text("refresh_token"));
                }
            } catch (ClusterException e) {
                refusal = refusal == null
                        ? e
                        : new ClusterException(
                                refusal.code(),
                                "access token: " + refusal.getMessage() + "; ID token: " + e.getMessage());
            }
        }
        throw refusal == null
                ? JwtVerifier.refused(
                        "the issuer sent no JSON Web Token; its scopes in access.oidc must include openid")
                : refusal;
    }

    private URI usable(@Nullable URI endpoint, String name) {
        if (!client.isOffered()) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "the console cannot sign in with the issuer; set its client_id in access.oidc");
        }
        if (endpoint == null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the issuer " + issuer.url() + " publishes no " + name + " with HTTPS");
        }
        return endpoint;
    }

    private static String field(Map<String, ?> body, String name) {
        if (body.get(name) instanceof String text && !text.isEmpty() && text.length() <= MAX_FIELD_LENGTH) {
            return text;
        }
        throw new ClusterException(
                ErrorCode.BAD_REQUEST, name + " must be a string of 1 to " + MAX_FIELD_LENGTH + " characters");
    }

    private static String random() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(RandomBytes.of(RANDOM_BYTES));
    }
}
