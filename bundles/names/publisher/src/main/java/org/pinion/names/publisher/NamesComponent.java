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
package org.pinion.names.publisher;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.switching.ReservedBytes;
import org.pinion.names.common.switching.SiteVersions;
import org.pinion.names.common.switching.VersionSwitch;
import org.pinion.names.publisher.api.FollowEndpoints;
import org.pinion.names.publisher.api.NameEndpoints;
import org.pinion.names.publisher.api.NameKeyEndpoints;
import org.pinion.names.publisher.api.NameRequests;
import org.pinion.names.publisher.api.NameUploadEndpoint;
import org.pinion.names.publisher.api.SiteChanges;
import org.pinion.names.publisher.api.SiteHistories;
import org.pinion.names.publisher.following.FollowJob;
import org.pinion.names.publisher.keys.KeySealer;
import org.pinion.names.publisher.keys.PublishingPeers;
import org.pinion.names.publisher.keys.RecordSigner;
import org.pinion.names.publisher.publishing.NamePublisher;
import org.pinion.names.publisher.publishing.RecordRenewal;
import org.pinion.names.publisher.settings.NameSettings;
import org.pinion.names.publisher.store.NameLookup;
import org.pinion.names.publisher.store.NameRestore;
import org.pinion.names.publisher.store.SiteNamespace;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.names.VersionOwners;
import org.pinion.spi.names.VersionReservations;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.start.internal.PendingStart;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.internal.PinAliases;
import org.pinion.toolkit.internal.RestoreRule;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.query.Queries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the bundle and registers its services. */
@Component(
        name = NameSettings.PID,
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NamesComponent {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");

    private final BundleContext context;
    private final Parts parts;

    /** Provides the lookups, which have to go before the store stops following its table. */
    private final Parts lookups;

    private final NameLookup lookup;
    private final NameStore store;
    private final FollowJob follower;
    private final Dormant<NameJobs> jobs;
    private final Dormant<SendingJobs> sending;
    private final Dormant<NameEndpoints> nameEndpoints;
    private final Lane loader;
    private final PeerId self;
    private final NamePublisher publisher;
    private final Executors executors;
    private final InstantSource clock;

    private volatile NameSettings settings;
    private volatile boolean isLoaded;

    /** Belongs to the loader. */
    private boolean isOffered;

    private @Nullable SiteChanges siteChanges;

    /** Starts with its section of service.json. The services that it uses need not be available yet. */
    @Activate
    public NamesComponent(
            BundleContext context,
            Map<String, Object> section,
            @Reference Secrets peerSecrets,
            @Reference EventLog events,
            @Reference Executors executors) {
        this.context = context;
        this.executors = executors;
        settings = NameSettings.of(section);
        parts = new Parts(context);
        lookups = new Parts(context);
        loader = executors.lane("names.start", 16);
        clock = executors.clock();
        self = peerSecrets.peerId();
        store = new NameStore(SiteNamespace.INSTANCE, parts, executors);
        lookup = new NameLookup(store);
        KeySealer secrets = new KeySealer(parts);
        PublishingPeers peers = new PublishingPeers(self, store, parts);
        RecordSigner signer = new RecordSigner(
                store, secrets, peers, new Queries(parts), () -> clock.instant().plus(settings.lifetime()));
        publisher = new NamePublisher(self, store, secrets, peers, signer, executors, events);
        // Its peer is chosen beforehand, or every peer would start a version for the first follow.
        follower = new FollowJob(self, store, () -> settings, parts, executors, events);
        jobs = new Dormant<>(() -> {
            RecordRenewal renewal = new RecordRenewal(store, publisher, signer, peers, executors);
            return new NameJobs(
                    store,
                    peers,
                    signer,
                    (run, history) -> renewal.renew(run, history, settings),
                    follower,
                    parts,
                    executors);
        });
        sending = new Dormant<>(() -> new SendingJobs(store, () -> settings, parts, executors));
        nameEndpoints = new Dormant<>(() ->
                new NameEndpoints(changes().requests(), publisher, changes().switches(), parts));
        store.start(changes ->
                storeChanged(changes.stream().map(NameStore.Change::name).toList()));
        parts.provide(
                ProblemSource.class,
                () -> jobs.ifBuilt().map(NameJobs::problems).orElse(List.of()));
        parts.provide(SiteVersions.class, new SiteHistories(this::loadedStore, nameEndpoints::get));
        parts.provide(RestoreRule.class, new NameRestore(store));
        parts.provide(SealedValues.class, new SealedKeys(store, signer));
        signer.answer();
        parts.provide(EndpointProvider.class, new Dormant<>(this::endpoints)::get);
        Part<Datastore> datastore = parts.of(Datastore.class);
        datastore.listen(() -> {
            if (datastore.now() != null) {
                loadSoon();
            }
        });
        loadSoon();
    }

    /** Built when it is first needed. */
    synchronized SiteChanges changes() {
        if (siteChanges == null) {
            siteChanges = new SiteChanges(
                    self,
                    new NameRequests(self, this::loadedStore, () -> settings, parts),
                    publisher,
                    VersionSwitch.Services.of(store, parts, executors),
                    parts);
        }
        return siteChanges;
    }

    private List<Endpoint> endpoints() {
        NameRequests requests = changes().requests();
        VersionSwitch.Services switches = changes().switches();
        return Stream.<EndpointProvider>of(
                        nameEndpoints.get(),
                        new NameUploadEndpoint(requests, switches.quota(), parts),
                        new NameKeyEndpoints(requests, publisher, parts),
                        new FollowEndpoints(requests, follower, clock))
                .flatMap(provider -> provider.endpoints().stream())
                .toList();
    }

    /** A peer that is starting does not become ready before this attempt to read its names has ended. */
    private void loadSoon() {
        new PendingStart(NameSettings.PID).during(context, loader, () -> {
            try {
                store.reload();
            } catch (ClusterException e) {
                LOG.warn("cannot read the records of names, which is retried: {}", e.getMessage());
            }
            offerLookups();
        });
    }

    /** An empty store must not be taken for a cluster without names. */
    private NameStore loadedStore() {
        if (!isLoaded) {
            store.readAll();
        }
        return store;
    }

    /** The lookups are offered only after the first load, so that callers can tell "not yet" from "no such name". */
    private void offerLookups() {
        if (isLoaded && !isOffered) {
            isOffered = true;
            lookups.provide(ClaimKind.class, new SiteKind(SiteNamespace.FOLLOW, store, this, parts, executors));
            lookups.provide(ClaimKind.class, new SiteKind(SiteNamespace.NAME, store, this, parts, executors));
            lookups.provide(NameStore.class, store);
            lookups.provide(PinAliases.class, store::aliases);
            lookups.provide(VersionOwners.class, lookup);
            lookups.provide(VersionReservations.class, new ReservedBytes(store, parts, clock));
            lookups.provide(LocalNames.class, lookup);
            lookups.provide(ClusterNames.class, lookup);
        }
    }

    /** Also called after the first load. */
    private void storeChanged(List<String> names) {
        lookup.update();
        if (!isLoaded) {
            isLoaded = true;
            // The store holds a lock, under which no service may be registered.
            loader.executeAlways(this::offerLookups);
        }
        wakeJobs(names);
    }

    private void wakeJobs(List<String> names) {
        follower.wake();
        if (!names.isEmpty()) {
            // The first name builds the jobs, which registers services, so this too has to leave the store's lock.
            loader.executeAlways(() -> {
                jobs.get().changed(names);
                sending.get().wake();
            });
        }
    }

    @Modified
    void modified(Map<String, Object> section) {
        settings = NameSettings.of(section);
        wakeJobs(store.all().stream().map(VersionHistory::name).toList());
    }

    @Deactivate
    void close() {
        loader.close();
        lookups.close();
        parts.close();
        follower.close();
    }
}
