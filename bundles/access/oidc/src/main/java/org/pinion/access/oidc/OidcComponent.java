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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.json.document.Document;
import org.pinion.json.document.Documents;
import org.pinion.json.model.oidc.OidcAuthorization;
import org.pinion.json.model.oidc.OidcIssuer;
import org.pinion.json.model.oidc.OidcSession;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * Authenticates the tokens of the issuers in {@code access.oidc}, and serves the console's sign-in. It refuses the tokens of other
 * issuers with that reason, so it ranks below the other authenticators.
 */
@Component(
        name = OidcComponent.PID,
        service = {Authenticator.class, EndpointProvider.class, ProblemSource.class},
        property = "service.ranking:Integer=-100",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true)
public final class OidcComponent implements Authenticator, EndpointProvider, ProblemSource {
    static final String PID = "org.pinion.access.oidc";

    private static final String TAG = "Users";
    private static final String BUSY = "too many people are signing in at once; try again";
    private static final int SIGN_IN_THREADS = 4;
    private static final int MAX_QUEUED = 16;

    private final Parts parts;
    private final Part<Users> users;
    private final Secrets secrets;
    private final Executors executors;
    private final Workers signIns;
    private volatile TrustedIssuers issuers;

    /** Starts without waiting for the issuer. */
    @Activate
    public OidcComponent(
            BundleContext context,
            Map<String, Object> section,
            @Reference Secrets secrets,
            @Reference Executors executors) {
        this.secrets = secrets;
        this.executors = executors;
        parts = new Parts(context);
        users = parts.of(Users.class);
        signIns = executors.workers("access.oidc.sign-in", SIGN_IN_THREADS, MAX_QUEUED);
        issuers = read(section, null);
        issuers.start();
    }

    /** The cached keys are kept unless the issuer changes. */
    @Modified
    void modified(Map<String, Object> section) {
        TrustedIssuers before = issuers;
        issuers = read(section, before);
        before.close(issuers);
        issuers.start();
    }

    private TrustedIssuers read(Map<String, Object> section, @Nullable TrustedIssuers before) {
        List<IssuerSettings> settings = IssuerSettings.read(
                section,
                secrets.value(PID, "client_secret").orElse(""),
                secrets.value(PID, "client_secrets").orElse("{}"));
        return new TrustedIssuers(settings, before, parts, executors);
    }

    @Override
    public String name() {
        return "oidc";
    }

    @Override
    public boolean isInUse() {
        return true;
    }

    @Override
    public Optional<Caller> authenticate(String bearerToken, Exchange.Request request) {
        Optional<Caller> caller = issuers.verifier().verify(bearerToken).map(JwtVerifier.Verified::caller);
        if (caller.isPresent() && users.get().wasRemoved(caller.get().user())) {
            throw JwtVerifier.refused("the user " + caller.get().user() + " has been removed from this cluster");
        }
        return caller;
    }

    @Override
    public boolean mayBlock(String bearerToken) {
        return bearerToken.indexOf('.') >= 0;
    }

    /** An issuer's tokens last minutes, and an upload may take longer. */
    @Override
    public boolean isRevocable() {
        return false;
    }

    @Override
    public List<Problem> problems() {
        return issuers.problems();
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<OidcComponent>> declarations() {
        ApiSchema text = ApiSchema.STRING;
        return List.of(
                open(Endpoint.get(
                                "OidcIssuer",
                                "/oidc",
                                "Names the OpenID Connect issuers, and says whether the console can sign in with them"))
                        .response(Documents.json(OidcIssuer.class))
                        .jsonOf((self, call) -> self.issuers.describe()),
                open(Endpoint.post("OidcAuthorize", "/oidc/authorize", "Begins the console's sign-in with the issuer"))
                        .request(Payload.json(
                                ApiSchema.OBJECT.field("redirect_uri", text).optionalField("name", text)))
                        .response(Documents.json(OidcAuthorization.class))
                        .jsonOf((self, call) -> self.signIn(call, ConsoleSignIn::begin)),
                open(Endpoint.post(
                                "OidcToken",
                                "/oidc/token",
                                "Exchanges the issuer's code, or a refresh token, for a bearer token"))
                        .request(Payload.json(ApiSchema.OBJECT
                                .optionalField("name", text)
                                .optionalField("code", text)
                                .optionalField("code_verifier", text)
                                .optionalField("redirect_uri", text)
                                .optionalField("refresh_token", text)))
                        .response(Documents.json(OidcSession.class))
                        .jsonOf((self, call) -> self.signIn(call, ConsoleSignIn::exchange)));
    }

    private static Endpoint.Builder open(Endpoint.Builder endpoint) {
        return endpoint.tag(TAG).permission(Permission.NONE).callerScoped();
    }

    /** Anybody can make these calls, so they wait for the issuer on a few threads of their own. */
    private CompletionStage<Document> signIn(
            EndpointCall call, BiFunction<ConsoleSignIn, Map<String, ?>, Document> step) throws IOException {
        Map<String, ?> body = call.body();
        return signIns.call(BUSY, () -> step.apply(issuers.signIn(body), body));
    }

    /** Ends the fetching of keys. */
    @Deactivate
    public void close() {
        issuers.close(null);
        signIns.close(Duration.ZERO);
        parts.close();
    }
}
