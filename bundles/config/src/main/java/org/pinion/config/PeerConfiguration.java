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
package org.pinion.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.common.ConfigAdminEdits;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.common.features.FeatureChoice;
import org.pinion.common.features.FeatureSettings;
import org.pinion.config.discovery.BundleSchemas;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PendingJoin;
import org.pinion.config.identity.IdentityFile;
import org.pinion.config.identity.PeerSecrets;
import org.pinion.config.init.MemberTemplate;
import org.pinion.config.live.ConfigAdminListener;
import org.pinion.config.live.ConfigLog;
import org.pinion.config.live.FolderErasure;
import org.pinion.config.live.FrameworkComponentWatch;
import org.pinion.config.live.RunningConfig;
import org.pinion.config.live.RunningConsensus;
import org.pinion.config.live.RunningFeatures;
import org.pinion.config.live.RunningPolicy;
import org.pinion.config.live.RunningPrivacy;
import org.pinion.config.live.SectionPublisher;
import org.pinion.config.live.ServiceFileDisks;
import org.pinion.config.live.ServiceFileSecrets;
import org.pinion.config.live.StandbyBundles;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.FeatureSelection;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.view.FollowerTemplateBuilder;
import org.pinion.config.view.SchemaCatalog;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSecretStore;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.config.internal.ConsensusSettings;
import org.pinion.spi.config.internal.DiskConfig;
import org.pinion.spi.config.internal.FollowerTemplates;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.config.internal.MemberTemplates;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.config.internal.SecretErasure;
import org.pinion.spi.config.internal.SettingsCatalog;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordQuorum;

/**
 * Reads the peer's files at start, offers {@link PeerFolder}, {@link Secrets}, {@link ClusterConfig} and {@link LiveConfig},
 * and makes one Config Admin configuration per section. Files that are wrong end the process before anything listens.
 *
 * <p>A {@code Runnable} service with the property {@code pinion.signal=USR1} reads the files again.
 *
 * <p>Configurations stay when this bundle goes: the components of a running peer do not depend on it.
 */
@Component(
        service = {},
        immediate = true)
public final class PeerConfiguration {
    private final BundleContext context;
    private final ConfigLog events = new ConfigLog();
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
    private final Parts parts;
    private final StandbyBundles standby;
    private @Nullable BundleSchemas schemas;
    private @Nullable ClusterConfig offered;
    private @Nullable ServiceRegistration<?> cluster;

    /** Reads the files of the folder that framework property {@code pinion.dir} names. */
    @Activate
    public PeerConfiguration(BundleContext context, @Reference ConfigurationAdmin admin) {
        this.context = context;
        parts = new Parts(context);
        standby = new StandbyBundles(context);
        String folder = context.getProperty(DaemonFlags.FOLDER);
        if (folder == null || folder.isBlank()) {
            events.noFolder();
            return;
        }
        List<String> faults = new ArrayList<>();
        DaemonFlags flags = flags(Path.of(folder), faults);
        Map<String, String> environment = System.getenv();
        BundleSchemas declared = new BundleSchemas(context, Path.of(folder));
        LoadedConfig loaded = LoadedConfig.of(Path.of(folder), environment, flags, declared.schema());
        // In a stock Karaf, any feature may be installed whatever the settings say.
        boolean managesFeatures = context.getProperty(FeatureCatalog.BOOT_PROPERTY) != null;
        ConfigRevision first =
                ConfigRevision.first(loaded, flags, managesFeatures ? null : new FeatureSelection(FeatureChoice.ALL));
        faults.addAll(loaded.faults());
        loaded.notes().forEach(events::note);
        IdentityFile identity = loaded.identity();
        if (!faults.isEmpty() || identity == null) {
            faults.forEach(events::refused);
            endProcess();
            return;
        }
        try {
            loaded.rotatedSecrets().deleteIfSuperseded();
        } catch (IOException e) {
            events.error("deleting the cluster secret that the configuration has superseded", e);
        }
        ClusterSecrets clusterSecrets = ServiceFileSecrets.of(loaded);
        if (clusterSecrets.current().isEmpty()) {
            events.openNetwork();
        }
        PeerSecrets secrets = new PeerSecrets(identity, clusterSecrets);
        first.selection().store().ifPresent(store -> events.datastore(store.factory(), store.section()));
        if (first.selection().store().isEmpty()) {
            registrations.add(MigrationHook.register(context));
        }
        // Another Karaf has its own start levels, and the training run's bundle cache serves peers with any choice.
        if (context.getProperty(DaemonFlags.DAEMON) != null && context.getProperty("pinion.training") == null) {
            standby.open(first.selection().needed().values());
        }
        SectionPublisher publisher = new SectionPublisher(admin, secrets, events, standby::choose);
        RunningConfig.Targets targets =
                new RunningConfig.Targets(publisher, this::offer, new FrameworkComponentWatch(context, admin));
        RunningConfig started = new RunningConfig(first, flags.afterStart(), targets, events);
        Folder root = new Folder(loaded.folder(), PeerPaths.own(loaded.folder()));
        registrations.add(context.registerService(PeerFolder.class, root, null));
        registrations.add(context.registerService(Secrets.class, secrets, null));
        registrations.add(context.registerService(PolicySettings.class, new RunningPolicy(started, targets), null));
        registrations.add(context.registerService(LocalPrivacy.class, new RunningPrivacy(started), null));
        started.start();
        ConsensusSettings consensus = new RunningConsensus(started, flags, targets.components(), standby::choose);
        registrations.add(context.registerService(ConsensusSettings.class, consensus, null));
        if (managesFeatures) {
            registrations.add(context.registerService(FeatureSettings.class, new RunningFeatures(started), null));
        }
        schemas = declared;
        declared.follow(label -> started.current().loaded().has(label), started::schemaChanged);
        SettingsCatalog catalog =
                new SchemaCatalog(() -> started.current().loaded().schema());
        registrations.add(context.registerService(SettingsCatalog.class, catalog, null));
        ConfigAdminListener edits = new ConfigAdminListener(started, publisher, events);
        registrations.add(context.registerService(SynchronousConfigurationListener.class, edits, null));
        registrations.add(context.registerService(ConfigAdminEdits.class, edits, null));
        registrations.add(context.registerService(LiveConfig.class, started, null));
        registrations.add(context.registerService(DiskConfig.class, new ServiceFileDisks(started), null));

        registrations.add(
                context.registerService(ClusterSecretStore.class, new ServiceFileSecrets(started, secrets), null));
        registrations.add(context.registerService(SecretErasure.class, new FolderErasure(started), null));
        FollowerTemplates templates = () -> parts.of(Peers.class)
                .call(peers -> new FollowerTemplateBuilder(started.current(), invitedPeers()).create(peers))
                .thenCompose(template -> endAdmission().thenApply(ended -> template));
        registrations.add(context.registerService(FollowerTemplates.class, templates, null));
        MemberTemplates members = (trust, peers) ->
                MemberTemplate.of(started.withoutPolicy(), trust, peers).toJson();
        registrations.add(context.registerService(MemberTemplates.class, members, null));
        Hashtable<String, Object> onReload = new Hashtable<>(Map.of("pinion.signal", "USR1"));
        registrations.add(context.registerService(Runnable.class, started::reloadBySignal, onReload));
    }

    /** A template publishes the secret, so a peer that admits by secret returns none before a majority knows that this has ended. */
    private CompletionStage<Void> endAdmission() {
        ClusterConfig config = parts.of(ClusterConfig.class).now();
        CompletionStage<Void> written = parts.of(ClusterRecords.class)
                .call(records -> records.put(
                        TrustRecord.ADMISSION_TABLE,
                        TrustRecord.ADMISSION_ENDED,
                        "a follower template was issued".getBytes(StandardCharsets.UTF_8)));
        return config == null || config.joining().admitsBySecret()
                ? written.thenCompose(done -> parts.of(RecordQuorum.class).call(RecordQuorum::replicate))
                : written.exceptionally(failure -> null);
    }

    private Map<PeerId, Boolean> invitedPeers() {
        ClusterRecords records = parts.of(ClusterRecords.class).now();
        return records == null ? Map.of() : TrustRecord.readInForce(table -> records.scan(table, ""));
    }

    /** What started the framework exits with the code that it finds there. Returns at once. */
    private void endProcess() {
        System.setProperty("pinion.exit.code", "1");
        try {
            context.getBundle(Constants.SYSTEM_BUNDLE_ID).stop();
        } catch (BundleException e) {
            events.error("stopping the framework", e);
        }
    }

    private DaemonFlags flags(Path folder, List<String> faults) {
        try {
            DaemonFlags given = DaemonFlags.of(context::getProperty);
            String join = PendingJoin.read(folder);
            if (join.isEmpty()) {
                return given;
            }
            endJoinWhenReady(folder);
            return given.bootstrap().isEmpty()
                    ? DaemonFlags.of(name -> name.equals("pinion.bootstrap") ? join : context.getProperty(name))
                    : given;
        } catch (IOException | IllegalArgumentException e) {
            faults.add(LoadedConfig.text(e));
            return DaemonFlags.NONE;
        }
    }

    /** Once an invited peer is a member, it starts from its own log. */
    private void endJoinWhenReady(Path folder) {
        Part<Consensus> consensus = parts.of(Consensus.class);
        consensus.listen(() -> {
            Consensus running = consensus.now();
            if (running != null) {
                running.ready().thenRun(() -> {
                    try {
                        PendingJoin.delete(folder);
                    } catch (IOException e) {
                        events.error("deleting the pending join in " + PeerPaths.own(folder), e);
                    }
                });
            }
        });
    }

    /** The new service is there before the old one goes. */
    private void offer(ClusterConfig fresh) {
        if (fresh.equals(offered)) {
            return;
        }
        ServiceRegistration<?> old = cluster;
        offered = fresh;
        cluster = context.registerService(ClusterConfig.class, fresh, null);
        if (old != null) {
            unregister(old);
        }
    }

    /** Takes the services back; the configurations stay. */
    @Deactivate
    public void close() {
        if (schemas != null) {
            schemas.close();
        }
        registrations.forEach(PeerConfiguration::unregister);
        standby.close();
        parts.close();
        ServiceRegistration<?> last = cluster;
        if (last != null) {
            unregister(last);
        }
    }

    private static void unregister(ServiceRegistration<?> registration) {
        try {
            registration.unregister();
        } catch (IllegalStateException e) {
            Objects.requireNonNull(e); // the framework took it back already
        }
    }

    private record Folder(Path root, Path own) implements PeerFolder {}
}
