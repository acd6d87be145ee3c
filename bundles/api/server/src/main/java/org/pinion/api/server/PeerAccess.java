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
package org.pinion.api.server;

import static org.osgi.service.component.annotations.ReferenceCardinality.MULTIPLE;
import static org.osgi.service.component.annotations.ReferencePolicy.DYNAMIC;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.server.auth.AccessControl;
import org.pinion.common.OperatorToken;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.access.internal.BrowserSignIn;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.start.internal.PendingStart;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link AccessControl} of all APIs to the peer's authenticators, audit log and folder. Thread-safe. */
@Component(
        name = "org.pinion.api.server.access",
        service = {PeerAccess.class, ApiAuthentication.class, BrowserSignIn.class, ProblemSource.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class PeerAccess implements ApiAuthentication, BrowserSignIn, ProblemSource {
    /** Covers the start of the peer and the replacement of a bundle. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");

    private final Map<ServiceReference<Authenticator>, Authenticator> authenticators = new HashMap<>();
    private final Path file;
    private final OperatorToken operatorToken;
    private final Lane writes;
    private final AccessControl control;
    private final LastingProblem missing;
    private final LastingProblem unsaved;
    private final Parts parts;
    private volatile boolean hasApiPasswords;
    private boolean authenticatorConfigured;
    private boolean closedUntilJoined;
    private @Nullable JoinState joinState;

    /** Reads whether authentication has been in use, and the operator's token. */
    @Activate
    public PeerAccess(
            BundleContext context,
            @Reference Executors executors,
            @Reference PeerFolder folder,
            @Reference LocalPrivacy privacy) {
        parts = new Parts(context);
        Part<AuditLog> audit = parts.of(AuditLog.class);
        file = folder.own().resolve(FILE);
        writes = executors.lane("api.server.access", 1);
        control = new AccessControl(executors.clock(), executors::nanoTime, file, writes::executeAlways, audit::now);
        control.closedBySettings(() -> hasApiPasswords || !privacy.ofContent().isPublic());
        control.closeWhileExists(folder.own().resolve(JoinSettings.AWAITS_MEMBER_FILE));
        operatorToken = new OperatorToken(folder.root());
        try {
            control.operatorToken(operatorToken.readOrCreate());
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be read or written, so commands on this machine need the shell or another token until the next start: {}",
                    folder.root().resolve(OperatorToken.FILE),
                    e.toString());
        }
        missing = new LastingProblem("authenticator-missing", PATIENCE, executors);
        unsaved = new LastingProblem("authentication-not-saved", Duration.ZERO, executors);
        Part<PendingStart> starting = parts.of(PendingStart.class, PendingStart.filter("org.pinion.access.*"));
        Part<ClusterConfig> config = parts.of(ClusterConfig.class);
        Part<JoinState> join = parts.of(JoinState.class);
        Runnable changed = () -> noticeStarts(starting, config, join);
        List.of(starting, config, join).forEach(part -> part.listen(changed));
        changed.run();
    }

    /** While a service is away, its last state stays in effect. A peer that has joined stays joined when the service is replaced. */
    private synchronized void noticeStarts(
            Part<PendingStart> starting, Part<ClusterConfig> config, Part<JoinState> join) {
        ClusterConfig section = config.now();
        if (section != null) {
            authenticatorConfigured = section.configuresAuthenticator();
            hasApiPasswords = section.hasApiPasswords();
            closedUntilJoined = section.joining().closedUntilJoined();
        }
        control.authenticatorStarting(authenticatorConfigured || starting.now() != null);
        if (joinState == null || joinState.waiting().isPresent()) {
            joinState = join.now();
        }
        JoinState state = joinState;
        if (!closedUntilJoined) {
            control.joining(Optional::empty);
        } else {
            control.joining(state == null ? () -> Optional.of(JoinState.OPENING) : state::waiting);
        }
    }

    @Reference(cardinality = MULTIPLE, policy = DYNAMIC)
    synchronized void addAuthenticator(ServiceReference<Authenticator> reference, Authenticator authenticator) {
        authenticators.put(reference, authenticator);
        rank();
    }

    synchronized void removeAuthenticator(ServiceReference<Authenticator> reference) {
        authenticators.remove(reference);
        rank();
    }

    private void rank() {
        control.authenticators(authenticators.entrySet().stream()
                .sorted((one, other) -> other.getKey().compareTo(one.getKey()))
                .map(Map.Entry::getValue)
                .toList());
    }

    AccessControl control() {
        return control;
    }

    /** Tells the programs on this machine to which addresses they may send the operator's token. Blocks on the disk. */
    void restApiListens(List<Multiaddr> addresses) {
        try {
            operatorToken.announce(addresses);
        } catch (IOException e) {
            LOG.warn(
                    "the addresses of the REST API cannot be recorded, so give ctl the content of {} in CLUSTER_TOKEN: {}",
                    OperatorToken.FILE,
                    e.toString());
        }
    }

    @Override
    public boolean isRequired() {
        return control.isRequired();
    }

    @Override
    public boolean isInUse() {
        return control.isInUse();
    }

    @Override
    public void refresh() {
        control.refresh();
    }

    @Override
    public void require() {
        control.require();
    }

    @Override
    public CompletionStage<Void> whenInUse() {
        return control.whenInUse();
    }

    @Override
    public String internalToken() {
        return control.internalToken();
    }

    @Override
    public String createCode(String authorization) {
        return control.browserSignIn().createCode(authorization);
    }

    @Override
    public String redeem(String code) {
        return control.browserSignIn().redeem(code);
    }

    @Override
    public List<Problem> problems() {
        if (!control.isInUse()) {
            return List.of();
        }
        List<String> absent = control.missing();
        String failure = control.retrySave();
        List<Problem> problems = new ArrayList<>(missing.look(
                absent.isEmpty()
                        ? null
                        : "the authenticator " + String.join(" and ", absent)
                                + " is not running, so its tokens get 503;"
                                + " start it or, if you have removed it on purpose, delete its line in " + file
                                + " and restart the peer"));
        problems.addAll(unsaved.look(
                failure == null
                        ? null
                        : "after a restart the APIs could be open for a moment, because " + failure
                                + "; make the file writable"));
        return problems;
    }

    @Deactivate
    void close() {
        writes.close();
        parts.close();
    }
}
