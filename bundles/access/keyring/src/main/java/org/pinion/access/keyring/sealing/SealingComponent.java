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
package org.pinion.access.keyring.sealing;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.keyring.RecoverySecret;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.internal.SecretRecovery;
import org.pinion.toolkit.internal.SecretReplacement;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/** Provides the services around the sealing secrets, and keeps the secrets of the members and the records in step. */
@Component(
        name = "org.pinion.access.keyring.sealing",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class SealingComponent {
    private static final Next INTERVAL = Next.after(Duration.ofSeconds(10));

    /** A peer that has just joined gets the secrets only once the others have its ping. */
    private static final Backoff WHILE_LACKING = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(10));

    private final Parts parts;
    private final SealingSecrets secrets;
    private final SecretRecords records;
    private final Supplier<ClusterKeyring> keyrings;
    private final List<SealedValues> values;
    private final ExposedSecrets exposed;
    private final Job job;
    private final AtomicBoolean hasNewSecrets = new AtomicBoolean();

    // These two belong to the job.
    private List<Cancellable> registrations = List.of();
    private int roundsLacking;

    /** The services that it uses need not be available yet. */
    @Activate
    public SealingComponent(
            BundleContext context,
            @Reference Secrets peerSecrets,
            @Reference PeerFolder folder,
            @Reference Executors executors) {
        parts = new Parts(context);
        PeerId self = peerSecrets.peerId();
        values = parts.all(SealedValues.class, () -> {});
        secrets = new SealingSecrets(
                folder.own(),
                () -> peerSecrets
                        .value("org.pinion.names.publisher", "secret")
                        .orElse("")
                        .replace("\"", ""),
                this::secretsAdded);
        records = new SecretRecords(self, secrets, parts, executors.clock());
        SecretExchange exchange = new SecretExchange(self, secrets, records, parts);
        keyrings = () -> new ClusterKeyring(self, secrets, records, exchange, parts);
        exposed = new ExposedSecrets(parts, executors.clock());
        job = Job.define("keyring.secrets", JobScope.EVERY_PEER, parts, executors)
                .needs(records.table().storage(), parts.of(PeerNames.class))
                .build(this::synchronize);
        register();
        exchange.answer();
        parts.provide(SecretRecovery.class, (saved, given) -> BackupRecovery.plan(secrets, saved, given));
        parts.provide(EndpointProvider.class, this::endpoints);
        parts.provide(SecretReplacement.class, new RecoveryReplacement(keyrings, values, exposed));
        parts.provide(ProblemSource.class, exposed);
        exposed.listen(job::wake);
        records.table().listen(key -> job.wake());
        job.wake();
    }

    private List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<SealingComponent>> declarations() {
        return List.of(
                Endpoint.post(
                                "SecretRecovery",
                                "/secret/recovery",
                                "Prints the secret that opens the sealed keys in the cluster's backups")
                        .tag("Cluster secret")
                        .sensitive()
                        .response(Documents.json(RecoverySecret.class))
                        .command(EndpointCommand.of("secrets recovery")
                                .example("{}", "prints the secret; store it apart from the backups")
                                .shownAs("{secret}"))
                        .jsonOf((self, call) -> self.shown(self.keyrings.get().recoverySecret())),
                Endpoint.post(
                                "SecretRecoveryRotate",
                                "/secret/recovery/rotate",
                                "Replaces the recovery secret, so that the former one opens no later backup")
                        .tag("Cluster secret")
                        .sensitive()
                        .response(Documents.json(RecoverySecret.class))
                        .command(EndpointCommand.of("secrets rotate-recovery")
                                .example("{}", "prints the new secret; keep the former one for earlier backups")
                                .shownAs("{secret}"))
                        .jsonOf((self, call) -> self.shown(self.keyrings.get().rotate(List.copyOf(self.values)))));
    }

    private RecoverySecret shown(RecoverySecret secret) {
        exposed.recoverySecretShown();
        return secret;
    }

    private void secretsAdded() {
        hasNewSecrets.set(true);
        job.retryNow();
    }

    /** Replaces the services without a gap, which tells their users to try again what they could not open. */
    private void register() {
        List<Cancellable> replaced = registrations;
        ClusterKeyring keyring = keyrings.get();
        registrations = List.of(parts.provide(Sealer.class, keyring), parts.provide(Keyring.class, keyring));
        replaced.forEach(Cancellable::cancel);
    }

    private Next synchronize(JobRun run) {
        if (hasNewSecrets.getAndSet(false)) {
            register();
        }
        boolean isExposed = exposed.refresh(() -> keyrings.get().recoveryId());
        if (secrets.stored().isEmpty() && records.table().isEmpty()) {
            return isExposed ? INTERVAL : Next.IDLE;
        }
        keyrings.get().exchange();
        if (records.table().unwritable().isEmpty()) {
            records.write();
        }
        int lacking = records.read().listedExcept(secrets.stored()).size();
        run.progress(ReportTexts.count(secrets.stored().size(), "secret")
                + (lacking == 0 ? "" : ", " + lacking + " missing"));
        roundsLacking = lacking == 0 ? 0 : roundsLacking + 1;
        return lacking == 0 ? INTERVAL : Next.after(WHILE_LACKING.after(roundsLacking));
    }

    /** Withdraws the services. */
    @Deactivate
    public void close() {
        parts.close();
    }
}
